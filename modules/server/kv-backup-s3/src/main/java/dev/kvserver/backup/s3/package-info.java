/**
 * Backups in Amazon S3 and in compatible servers.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.backup.s3;

import org.jspecify.annotations.NullMarked;
