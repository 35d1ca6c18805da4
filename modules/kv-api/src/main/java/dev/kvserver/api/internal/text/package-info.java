/**
 * The encoding of text, which the API itself uses. Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.api.internal.text;

import org.jspecify.annotations.NullMarked;
