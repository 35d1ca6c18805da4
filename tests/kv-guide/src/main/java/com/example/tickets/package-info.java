/**
 * The application of docs/guide.md, and the example of the README.
 */
package com.example.tickets;
