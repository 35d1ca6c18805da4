/** Public: typed values, transactions, and the metadata of Spring Integration. */
@NullMarked
package dev.kvserver.spring.boot.data;

import org.jspecify.annotations.NullMarked;
