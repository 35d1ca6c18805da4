/** Compares the caches with those of Redis. */
@NullMarked
package com.example.caches;

import org.jspecify.annotations.NullMarked;
