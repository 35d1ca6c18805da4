/**
 * Internal: reads and checks the {@code kv} properties, for both starters.
 * <p>
 * {@code UnknownPropertyCheck} checks their names. {@code KvBindHandler} takes part in
 * each binding, and applies the {@code SourceRules} before a value is converted, and the
 * {@code ValueRules} to its text.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.settings;

import org.jspecify.annotations.NullMarked;
