package dev.kvserver.server.internal.engine.serving;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.autopilot.Autopilot;
import dev.kvserver.server.internal.engine.autopilot.MemberRouter;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Calls etcd's services with all permissions, on the own member or on another one. For
 * rare calls. Thread-safe.
 *
 * @param options the options
 * @param engine returns the engine, {@code null} while there is none
 * @param autopilot knows the other members, {@code null} for none
 * @param clientUrls returns the client URLs
 */
public record AdminCalls(KvServerOptions options, Supplier<@Nullable Engine> engine, @Nullable Autopilot autopilot,
		Supplier<List<String>> clientUrls) {

	/**
	 * Makes a unary call. Blocks.
	 * @param memberId the member, or {@link MemberRouter#ANY}
	 * @throws KvException if it fails
	 */
	public <Q, A> A call(long memberId, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
		MemberCall<Q, A> call = new MemberCall<>(method, request, Metadata::new, timeout);
		Engine own = this.engine.get();
		if (own != null && ((memberId == MemberRouter.ANY) ? this.autopilot == null || !this.autopilot.forwards()
				: memberId == own.data().memberId())) {
			return callLocal(own, call);
		}
		if (this.autopilot != null) {
			return await(call.send(this.autopilot.routes(), memberId));
		}
		throw (own == null) ? EtcdError.STOPPED.exception() : new KvException(Status.Code.FAILED_PRECONDITION,
				"kvserver: without autopilot, this only works on the member " + Long.toHexString(memberId), null);
	}

	private <Q, A> A callLocal(Engine own, MemberCall<Q, A> call) {
		String name = "kv-own-" + UUID.randomUUID();
		try (InProcessPort port = new InProcessPort(name, Services.forEmbedder(this.options, own, this.clientUrls))) {
			port.start();
			ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
			try {
				return await(call.send(channel));
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	private static <A> A await(CompletableFuture<A> response) {
		try {
			return response.get();
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof KvException known) ? known : KvException.of(Status.fromThrowable(ex));
		}
	}

}
