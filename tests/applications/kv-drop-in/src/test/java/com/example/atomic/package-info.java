/** Compares counters and the answers of shared caches with those of Redis. */
@NullMarked
package com.example.atomic;

import org.jspecify.annotations.NullMarked;
