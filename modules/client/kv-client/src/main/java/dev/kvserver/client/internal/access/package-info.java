/** Internal: gives the features and the test fixtures access to a client's internals. */
@NullMarked
package dev.kvserver.client.internal.access;

import org.jspecify.annotations.NullMarked;
