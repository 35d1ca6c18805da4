package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.transport.http.HealthCheck;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The health of an engine for the health endpoints.
 */
public final class EngineHealth implements HealthCheck {

	public static final RangeRequest LINEARIZABLE = RangeRequest.newBuilder()
		.setKey(ByteString.copyFromUtf8("health"))
		.setLimit(1)
		.setKeysOnly(true)
		.build();

	private static final RangeRequest SERIALIZABLE = LINEARIZABLE.toBuilder().setSerializable(true).build();

	private final KvServerOptions options;

	private final Engine engine;

	/** Whether the application is still starting. */
	private final BooleanSupplier starting;

	/** Adds what is known about other servers to the reason that the engine reports. */
	private final UnaryOperator<String> explain;

	public EngineHealth(KvServerOptions options, Engine engine, BooleanSupplier starting,
			UnaryOperator<String> explain) {
		this.options = options;
		this.engine = engine;
		this.starting = starting;
		this.explain = explain;
	}

	@Override
	public boolean isStarting() {
		return this.starting.getAsBoolean();
	}

	@Override
	public List<AlarmType> alarms() {
		return this.engine.alarms().active(AlarmType.NONE).stream().map(AlarmMember::getAlarm).toList();
	}

	@Override
	public boolean hasLeader() {
		return this.engine.consensus().leadership().hasLeader();
	}

	@Override
	public String databaseOutage() {
		return (this.options.store().database() != null) ? this.engine.tasks().outage() : "";
	}

	@Override
	public boolean isLearner() {
		return this.engine.membership().isLearner();
	}

	@Override
	public String reason() {
		String reason = this.engine.healthReason();
		return this.engine.isUp() ? this.explain.apply(reason) : reason;
	}

	/**
	 * A server that rejects writes is not healthy, even if reads still work. It is live
	 * unless the application should be restarted, or the server has stalled.
	 */
	@Override
	public CompletionStage<String> readError(boolean serializable) {
		if (!this.engine.isUp() && !(serializable && !this.engine.failure().isRestartNeeded())) {
			return CompletableFuture.completedFuture(EtcdError.STOPPED.text());
		}
		String stallReason = this.engine.consensus().stallReason();
		if (!stallReason.isEmpty()) {
			return CompletableFuture.completedFuture(stallReason);
		}
		if (!serializable && this.engine.isRefused() && !this.engine.gate().isOpen()) {
			// Waiting would only outlast the timeout of the probe.
			return CompletableFuture.completedFuture(this.engine.heldBack());
		}
		CompletableFuture<String> error = new CompletableFuture<>();
		Reader outcome = Reader.of(() -> error.complete(""),
				(failure) -> error.complete(Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
		// A member is not ready before it has stored its declared users.
		Runnable read = serializable ? outcome::ready : () -> this.engine.gate().await(outcome);
		this.engine.requests()
			.as(Credentials.EMBEDDER)
			.range(serializable ? SERIALIZABLE : LINEARIZABLE,
					Completion.of((response) -> read.run(), outcome::failed));
		return error;
	}

}
