/** Internal: shares one server among the instances on a machine. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.automode;

import org.jspecify.annotations.NullMarked;
