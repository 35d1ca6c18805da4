/**
 * Internal: runs the scheduled methods of a role once for each turn. Start with
 * {@code Job}.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.job;

import org.jspecify.annotations.NullMarked;
