/** Internal: encrypts and authenticates values. */
@NullMarked
package dev.kvserver.client.internal.encryption;

import org.jspecify.annotations.NullMarked;
