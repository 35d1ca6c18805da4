/** Internal: the check that instances share the store if their features need that. */
@NullMarked
package dev.kvserver.spring.boot.internal.sharing;

import org.jspecify.annotations.NullMarked;
