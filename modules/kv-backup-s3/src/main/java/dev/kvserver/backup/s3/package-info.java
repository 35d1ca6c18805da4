/**
 * Backups in Amazon S3 and in compatible servers.
 */
@NullMarked
package dev.kvserver.backup.s3;

import org.jspecify.annotations.NullMarked;
