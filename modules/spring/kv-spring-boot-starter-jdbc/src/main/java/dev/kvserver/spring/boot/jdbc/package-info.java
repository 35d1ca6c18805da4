/** Public: the choice of the database that keeps the store. */
@NullMarked
package dev.kvserver.spring.boot.jdbc;

import org.jspecify.annotations.NullMarked;
