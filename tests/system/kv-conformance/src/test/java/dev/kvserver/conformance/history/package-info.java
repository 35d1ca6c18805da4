/** Random histories of requests, which are the same for the same seed and responses. */
@NullMarked
package dev.kvserver.conformance.history;

import org.jspecify.annotations.NullMarked;
