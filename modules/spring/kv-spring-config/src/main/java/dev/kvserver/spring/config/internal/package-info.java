/**
 * Internal: imports, checks and reloads configuration.
 * <p>
 * The store is less trusted than the application's files. {@code ImportedConfig} reads
 * all keys at one revision, and {@code ConfigDocuments} parses them. Each property then
 * passes the {@code ImportPolicy}, the only way into the environment, at startup and in
 * each refresh.
 * <p>
 * A change is validated before it is applied: only the reloading thread sees it in the
 * environment ({@code KvPropertySource}), and that thread binds the type of each
 * {@code KvConfig} with Spring Boot's binder ({@code ConfigBindings},
 * {@code ConfigBinder}). {@code ChangeValidator} skips the transactions that fail to
 * bind. Listeners and Spring Cloud's beans cannot validate a change in advance. If they
 * fail when they use it, {@code KvConfigWatch} undoes the change, and
 * {@code ImportedKeys} keeps the previous values of the changed keys until one of these
 * keys changes again.
 */
@NullMarked
package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.NullMarked;
