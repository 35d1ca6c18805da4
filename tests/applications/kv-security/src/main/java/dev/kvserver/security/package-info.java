/**
 * Tests of the starter in applications with Spring Security.
 */
@NullMarked
package dev.kvserver.security;

import org.jspecify.annotations.NullMarked;
