/**
 * The application of docs/start/guide.md, and the example of the README.
 */
package com.example.tickets;
