package dev.kvserver.server.internal.engine.runtime;

import java.util.Map;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineFailure;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import org.jspecify.annotations.Nullable;

/** Reads the status of a server from its current engine. */
final class LocalStatus implements StatusSource {

	private final CurrentEngine engine;

	LocalStatus(CurrentEngine engine) {
		this.engine = engine;
	}

	@Override
	public KvServerHealth health() {
		Engine current = this.engine.get();
		boolean live = this.engine.liveness().isLive();
		if (current == null) {
			return KvServerHealth.down(live, this.engine.supervisor().reason());
		}
		if (current.isUp()) {
			String stallReason = current.consensus().stallReason();
			return stallReason.isEmpty() ? KvServerHealth.running(current.waitingReason())
					: KvServerHealth.readOnly(live, stallReason);
		}
		EngineFailure failure = current.failure();
		return failure.isBroken() ? KvServerHealth.down(live, failure.toString())
				: KvServerHealth.readOnly(live, failure.toString());
	}

	@Override
	public boolean hasLeader() {
		Engine current = this.engine.get();
		return current != null && current.consensus().leadership().hasLeader();
	}

	@Override
	public String outage() {
		Engine current = this.engine.get();
		return (current != null && current.isUp() && !hasLeader()) ? current.tasks().outage() : "";
	}

	@Override
	public @Nullable RuntimeException exclusion() {
		Throwable failure = this.engine.failure();
		return (failure instanceof MembershipException || failure instanceof UnsupportedFormatException)
				? (RuntimeException) failure : null;
	}

	@Override
	public KvFormatStatus formats() {
		Engine current = this.engine.get();
		return (current != null) ? StatusReader.formats(current)
				: new KvFormatStatus(0, StatusReader.report(this.engine.opener().build()), Map.of());
	}

	@Override
	public @Nullable KvClusterStatus cluster() {
		return null;
	}

}
