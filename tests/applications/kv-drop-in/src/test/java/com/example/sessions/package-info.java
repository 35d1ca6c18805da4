/**
 * The time and the space of sessions, beside Redis.
 */
package com.example.sessions;
