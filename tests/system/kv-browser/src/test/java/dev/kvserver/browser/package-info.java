/**
 * Tests of the console in a real Chromium, against real servers.
 */
@NullMarked
package dev.kvserver.browser;

import org.jspecify.annotations.NullMarked;
