/** Public: typed values and transactions with the application's JSON mapper. */
@NullMarked
package dev.kvserver.spring.boot.data;

import org.jspecify.annotations.NullMarked;
