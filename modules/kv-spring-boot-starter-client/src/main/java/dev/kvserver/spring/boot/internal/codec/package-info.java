/** Internal: values as JSON and in Java's serialization. */
@NullMarked
package dev.kvserver.spring.boot.internal.codec;

import org.jspecify.annotations.NullMarked;
