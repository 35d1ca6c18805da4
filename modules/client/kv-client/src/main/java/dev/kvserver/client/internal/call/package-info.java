/** Internal: timeouts, failures and retries of calls, and wrappers of listeners. */
@NullMarked
package dev.kvserver.client.internal.call;

import org.jspecify.annotations.NullMarked;
