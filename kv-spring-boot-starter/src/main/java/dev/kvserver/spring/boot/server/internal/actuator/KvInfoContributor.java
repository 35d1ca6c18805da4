package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/** Contributes the reported etcd version, the cluster ID and the member ID. */
public final class KvInfoContributor implements InfoContributor {

	private final KvServer server;

	public KvInfoContributor(KvServer server) {
		this.server = server;
	}

	@Override
	public void contribute(Info.Builder builder) {
		if (!this.server.health().readable()) {
			return;
		}
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("version", this.server.options().version());
		KvClusterStatus cluster = this.server.cluster();
		KvServerStatus status = ManagedServer.statusOf(this.server);
		if (status != null) {
			details.put("clusterId", Long.toHexString(status.clusterId()));
			details.put("memberId", Long.toHexString(status.memberId()));
			details.put("member", status.name());
		}
		else if (cluster != null && cluster.clusterId() != 0) {
			details.put("clusterId", Long.toHexString(cluster.clusterId()));
		}
		builder.withDetail("kv", details);
	}

}
