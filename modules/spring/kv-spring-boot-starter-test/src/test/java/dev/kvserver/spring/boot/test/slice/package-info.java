/**
 * Tests of slices of an application.
 */
@NullMarked
package dev.kvserver.spring.boot.test.slice;

import org.jspecify.annotations.NullMarked;
