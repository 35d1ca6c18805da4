/**
 * Internal: imports, checks and reloads configuration.
 * <p>
 * The store is less trusted than the application's files. {@code ImportedConfig} reads
 * all keys at one revision, and {@code ConfigDocuments} parses them. Each property then
 * passes the {@code ImportPolicy}, the only way into the environment, at the start and in
 * each refresh.
 * <p>
 * A change is tried before it is applied: only the reloading thread sees it in the
 * environment ({@code KvPropertySource}), and binds the type of each {@code KvConfig}
 * with Spring Boot's binder ({@code ConfigBindings}, {@code ConfigBinder}).
 * {@code ChangeValidator} leaves out the transactions that fail. Listeners and Spring
 * Cloud's beans can only try a change by using it. If they fail, {@code KvConfigWatch}
 * undoes it, and {@code ImportedKeys} keeps the previous values of these keys until one
 * of them changes again.
 */
@NullMarked
package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.NullMarked;
