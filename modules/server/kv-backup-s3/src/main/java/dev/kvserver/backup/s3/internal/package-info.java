/**
 * Registers S3 as a kind of backup location.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.backup.s3.internal;

import org.jspecify.annotations.NullMarked;
