/** Internal: timeouts, failures and retries of calls. */
@NullMarked
package dev.kvserver.client.internal.call;

import org.jspecify.annotations.NullMarked;
