package dev.kvserver.server.internal.service.auth;

import java.util.function.BooleanSupplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ForwardingCompletion;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a write that a change of users or roles has overtaken, so that adding one
 * tenant fails no write of another.
 * <p>
 * As in etcd, a log entry is rejected if any user or role has changed since its caller
 * was identified. That rule cannot be narrowed, since all releases have to apply an entry
 * in the same way. But a rejected entry has had no effect, so the server can check the
 * credentials again and propose a new one. Each repetition takes another such change.
 */
final class RepeatingCompletion extends ForwardingCompletion {

	private final Completion outcome;

	private final BooleanSupplier hasNewerRevision;

	private final Runnable repeat;

	/**
	 * Creates the completion.
	 * @param hasNewerRevision whether the credentials now have a later auth revision,
	 * which a JWT of another issuer never has; throws if they have become invalid
	 */
	RepeatingCompletion(Completion outcome, BooleanSupplier hasNewerRevision, Runnable repeat) {
		super(outcome);
		this.outcome = outcome;
		this.hasNewerRevision = hasNewerRevision;
		this.repeat = repeat;
	}

	@Override
	public void failed(Throwable failure) {
		if (!(failure instanceof EtcdException refusal) || refusal.error() != EtcdError.AUTH_OLD_REVISION
				|| isAbandoned()) {
			super.failed(failure);
			return;
		}
		RequestStep.now(this.outcome, () -> {
			if (!this.hasNewerRevision.getAsBoolean()) {
				throw refusal;
			}
			this.repeat.run();
		});
	}

	@Override
	protected void onEnd(@Nullable Message response) {
		// This completion holds nothing that has to be released.
	}

}
