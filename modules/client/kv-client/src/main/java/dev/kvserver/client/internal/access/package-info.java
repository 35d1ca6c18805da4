/** Internal: gives the features and the test fixtures what is not API. */
@NullMarked
package dev.kvserver.client.internal.access;

import org.jspecify.annotations.NullMarked;
