/**
 * Public: repositories of Spring Session that keep HTTP sessions in the store.
 */
@NullMarked
package dev.kvserver.spring.session;

import org.jspecify.annotations.NullMarked;
