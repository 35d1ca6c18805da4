/**
 * What the tests of all modules share.
 */
@NullMarked
package dev.kvserver.testing;

import org.jspecify.annotations.NullMarked;
