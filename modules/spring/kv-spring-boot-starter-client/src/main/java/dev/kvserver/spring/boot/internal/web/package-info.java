/** Internal: the status 503 for web requests while the store is unavailable. */
@NullMarked
package dev.kvserver.spring.boot.internal.web;

import org.jspecify.annotations.NullMarked;
