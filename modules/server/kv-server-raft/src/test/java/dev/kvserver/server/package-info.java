/** Access to the server that only tests need. */
@NullMarked
package dev.kvserver.server;

import org.jspecify.annotations.NullMarked;
