/** Compares the buckets of Bucket4j with those in Redis. */
@NullMarked
package com.example.buckets;

import org.jspecify.annotations.NullMarked;
