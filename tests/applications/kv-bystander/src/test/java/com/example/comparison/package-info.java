/**
 * Runs the application in {@code com.example.parcels} with and without KV Server, and
 * compares what it does. Start reading at {@code WithAndWithoutUsTests}.
 */
@NullMarked
package com.example.comparison;

import org.jspecify.annotations.NullMarked;
