/**
 * Internal: puts a client together, and gives other packages what is not API.
 * <p>
 * The public types extend the classes here that end in {@code Access}, which add nothing
 * that an application can call.
 */
@NullMarked
package dev.kvserver.client.internal.parts;

import org.jspecify.annotations.NullMarked;
