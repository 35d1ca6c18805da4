/**
 * Internal: finds the application's database for the store. Start reading at
 * {@code DataSourceChoice}.
 */
@NullMarked
package dev.kvserver.spring.boot.jdbc.internal;

import org.jspecify.annotations.NullMarked;
