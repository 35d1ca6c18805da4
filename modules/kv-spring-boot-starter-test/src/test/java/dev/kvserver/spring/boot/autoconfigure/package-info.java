/**
 * Tests of the test starter that need internal types of the starter.
 */
@NullMarked
package dev.kvserver.spring.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
