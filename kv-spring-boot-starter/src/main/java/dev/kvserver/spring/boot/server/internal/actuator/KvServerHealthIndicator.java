package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.List;
import java.util.Locale;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.Role;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.internal.actuator.KvRemoteHealthIndicator;
import dev.kvserver.spring.boot.internal.secret.SecretCheck;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/**
 * Health of the embedded server. The status is down if the server has failed, its cluster
 * has no leader, or its database is unreachable. It is also down while the server is
 * still joining as a voting member, while an alarm is active (for example, for lack of
 * space), and while the {@link SecretCheck} fails.
 */
public final class KvServerHealthIndicator extends AbstractHealthIndicator {

	private final KvServer server;

	private final ObjectProvider<SecretCheck> secrets;

	public KvServerHealthIndicator(KvServer server, ObjectProvider<SecretCheck> secrets) {
		super("The health of the KV server could not be read");
		this.server = server;
		this.secrets = secrets;
	}

	@Override
	protected void doHealthCheck(Health.Builder builder) {
		KvServerHealth health = this.server.health();
		builder.status((health.up() && health.reason().isEmpty()) ? Status.UP : Status.DOWN);
		if (!health.reason().isEmpty()) {
			builder.withDetail("reason", health.reason());
		}
		KvClusterStatus cluster = this.server.cluster();
		if (cluster != null && health.readable()) {
			describe(builder, cluster, health);
		}
		KvDatabase database = this.server.options().store().database();
		if (database != null) {
			builder.withDetail("database", database.location());
		}
		KvBackupStatus backup = this.server.backupStatus();
		if (backup != null && !backup.problems().isEmpty()) {
			builder.withDetail("backupProblems", backup.problems());
		}
		KvServerStatus status = health.readable() ? ManagedServer.statusOf(this.server) : null;
		if (status != null) {
			describe(builder, status);
			if (database != null) {
				builder.withDetail("instances", status.members().size());
			}
		}
		KvRemoteHealthIndicator.addSecretCheck(builder, this.secrets);
	}

	private static void describe(Health.Builder builder, KvClusterStatus cluster, KvServerHealth health) {
		builder.withDetail("role", cluster.role().name().toLowerCase(Locale.ROOT))
			.withDetail("leader", leader(cluster.leaderId()))
			.withDetail("failuresTolerated", cluster.failuresTolerated());
		if (!cluster.warnings().isEmpty()) {
			builder.withDetail("warnings", cluster.warnings());
		}
		if (cluster.role() == Role.JOINING && health.reason().isEmpty()) {
			// Report DOWN, so that a rolling update does not proceed to the next member.
			builder.down().withDetail("reason", "This member does not vote yet");
		}
	}

	private static String leader(long id) {
		return (id != 0) ? Long.toHexString(id) : "none";
	}

	private static void describe(Health.Builder builder, KvServerStatus status) {
		builder.withDetail("leader", leader(status.leaderId()))
			.withDetail("revision", status.revision())
			.withDetail("dbSize", status.space().size());
		if (status.leaderId() == 0) {
			builder.down();
		}
		List<String> alarms = status.alarms().stream().map((alarm) -> alarm.getAlarm().name()).toList();
		if (!alarms.isEmpty()) {
			builder.down().withDetail("alarms", alarms);
		}
	}

}
