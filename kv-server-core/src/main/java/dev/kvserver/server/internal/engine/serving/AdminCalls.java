package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Calls etcd's services on a member, with all permissions. Intended for infrequent calls.
 * Thread-safe.
 */
public interface AdminCalls {

	/** A placeholder for the id of a member, if any member can serve the call. */
	long ANY = 0;

	/**
	 * Makes a unary call. Blocks.
	 * @param memberId the member, or {@link #ANY}
	 * @throws KvException if it fails
	 */
	<Q, A> A call(long memberId, MemberCall<Q, A> call);

	/** Calls the local engine, and rejects calls for other members. */
	final class Local implements AdminCalls {

		private final KvServerOptions options;

		/** Returns the engine, {@code null} while there is none. */
		private final Supplier<@Nullable Engine> engine;

		/** Returns the client URLs. */
		private final Supplier<List<String>> clientUrls;

		public Local(KvServerOptions options, Supplier<@Nullable Engine> engine, Supplier<List<String>> clientUrls) {
			this.options = options;
			this.engine = engine;
			this.clientUrls = clientUrls;
		}

		@Override
		public <Q, A> A call(long memberId, MemberCall<Q, A> call) {
			Engine own = this.engine.get();
			if (own == null) {
				throw EtcdError.STOPPED.exception();
			}
			if (memberId != ANY && memberId != own.data().memberId()) {
				throw new KvException(Status.Code.FAILED_PRECONDITION,
						"kvserver: without autopilot, this only works on the member " + Long.toHexString(memberId),
						null);
			}
			String name = "kv-own-" + UUID.randomUUID();
			try (InProcessPort port = new InProcessPort(name,
					Services.forEmbedder(this.options, own, this.clientUrls))) {
				port.start();
				ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
				try {
					return Futures.await(call.send(channel));
				}
				finally {
					channel.shutdownNow();
				}
			}
		}

	}

}
