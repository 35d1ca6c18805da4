/** The check that instances share the store if their features depend on it. */
@NullMarked
package dev.kvserver.spring.boot.internal.sharing;

import org.jspecify.annotations.NullMarked;
