/** Tests of applications with the starter for a database. */
@NullMarked
package dev.kvserver.spring.boot.jdbc;

import org.jspecify.annotations.NullMarked;
