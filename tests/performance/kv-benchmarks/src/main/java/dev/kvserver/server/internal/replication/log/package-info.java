/** What the log costs. */
@NullMarked
package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.NullMarked;
