/**
 * The Maintenance service: status, alarms, hashes, snapshots and downgrades.
 * <p>
 * Start reading at {@code MaintenanceService}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.maintenance;

import org.jspecify.annotations.NullMarked;
