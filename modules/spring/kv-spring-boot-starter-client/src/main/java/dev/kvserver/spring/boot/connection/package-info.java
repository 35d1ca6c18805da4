/** Public: beans that customize the client and its connection. */
@NullMarked
package dev.kvserver.spring.boot.connection;

import org.jspecify.annotations.NullMarked;
