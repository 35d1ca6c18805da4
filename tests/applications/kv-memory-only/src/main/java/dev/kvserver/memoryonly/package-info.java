/** Tests of a web application that has the main starter, and no RocksDB. */
@NullMarked
package dev.kvserver.memoryonly;

import org.jspecify.annotations.NullMarked;
