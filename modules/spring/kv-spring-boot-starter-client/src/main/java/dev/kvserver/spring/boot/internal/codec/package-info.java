/**
 * Internal: values as JSON and in Java's serialization.
 * <p>
 * Sessions and caches store objects with Java's serialization ({@code KvSerialization}),
 * which only receives bytes that the client's {@code ValueEncryption} has authenticated.
 * The starter's {@code EncryptionSecrets} determines the secrets when a feature first
 * needs them.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.codec;

import org.jspecify.annotations.NullMarked;
