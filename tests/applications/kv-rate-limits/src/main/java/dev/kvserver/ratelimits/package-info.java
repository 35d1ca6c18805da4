/** Tests of rate limits with Bucket4j and Spring Cloud Gateway. */
@NullMarked
package dev.kvserver.ratelimits;

import org.jspecify.annotations.NullMarked;
