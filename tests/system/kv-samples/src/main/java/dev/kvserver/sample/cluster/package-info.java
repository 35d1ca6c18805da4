/**
 * The tests of both samples. This module has no other main sources.
 */
@NullMarked
package dev.kvserver.sample.cluster;

import org.jspecify.annotations.NullMarked;
