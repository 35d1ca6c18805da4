/** Internal: the interfaces by which the full starter adds its server. */
@NullMarked
package dev.kvserver.spring.boot.internal.embedded;

import org.jspecify.annotations.NullMarked;
