/** Public: work that only one instance of the application does. */
@NullMarked
package dev.kvserver.spring.boot.leader;

import org.jspecify.annotations.NullMarked;
