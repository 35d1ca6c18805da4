/** Public: beans that customize the embedded server, and its events. */
@NullMarked
package dev.kvserver.spring.boot.server;

import org.jspecify.annotations.NullMarked;
