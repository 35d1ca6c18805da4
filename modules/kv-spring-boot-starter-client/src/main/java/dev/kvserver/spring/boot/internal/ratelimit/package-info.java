/** Internal: rate limits that instances share, for Bucket4j. */
@NullMarked
package dev.kvserver.spring.boot.internal.ratelimit;

import org.jspecify.annotations.NullMarked;
