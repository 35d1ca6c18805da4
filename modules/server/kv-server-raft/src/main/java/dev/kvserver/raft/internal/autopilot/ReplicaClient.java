package dev.kvserver.raft.internal.autopilot;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

import javax.net.ssl.SSLSession;

import com.google.common.base.Throwables;
import dev.kvserver.proto.replicapb.DescribeRequest;
import dev.kvserver.proto.replicapb.ReplicaGrpc;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.support.tls.ClientCertificates;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replica at one URL for its state, and keeps the link to it. A link that fails
 * is replaced, since the name can have a new address. Thread-safe, but one thread asks at
 * a time.
 */
final class ReplicaClient implements AutoCloseable {

	/** The first TLS handshakes take a long time on a busy machine. */
	private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

	/** After this time without a response, the calls on a link are abandoned. */
	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	/** The DNS name of a Kubernetes Service can resolve to all its pods. */
	private static final int MAX_ADDRESSES = 3;

	private final String url;

	private final CancellationLimiter cancelled = new CancellationLimiter();

	private final @Nullable TlsOptions tls;

	private final BiFunction<String, InetSocketAddress, ReplicaLink> links;

	/** Written under the lock of this. */
	private volatile @Nullable ReplicaLink link;

	/** Whether the replica last reported that it serves, and no call has failed since. */
	private volatile boolean serving;

	private volatile Failure failure = Failure.none();

	/** Guarded by this. */
	private boolean closed;

	ReplicaClient(String url, @Nullable TlsOptions tls, BiFunction<String, InetSocketAddress, ReplicaLink> links) {
		this.url = url;
		this.tls = tls;
		this.links = links;
	}

	/** Blocks. Returns {@code null} without a response, see {@link #pollFailure()}. */
	@Nullable ReplicaState ask() {
		ReplicaLink open = this.link;
		if (open != null) {
			return ask(open, TIMEOUT);
		}
		for (InetSocketAddress address : addresses()) {
			for (String tried : TlsOptions.urlsOfMember(this.tls, this.url)) {
				ReplicaLink next = this.links.apply(tried, address);
				replace(next);
				ReplicaState state = ask(next, FIRST_TIMEOUT);
				if (this.link != null) {
					return state;
				}
			}
		}
		return null;
	}

	private List<InetSocketAddress> addresses() {
		InetSocketAddress named = EtcdUrl.address(this.url).orElse(null);
		if (named == null) {
			fail("the URL has no host and port", ClusterView.Cause.UNREACHABLE);
			return List.of();
		}
		try {
			List<InetAddress> all = new ArrayList<>(List.of(InetAddress.getAllByName(named.getHostString())));
			Collections.shuffle(all);
			return all.stream()
				.limit(MAX_ADDRESSES)
				.map((each) -> new InetSocketAddress(each, named.getPort()))
				.toList();
		}
		catch (UnknownHostException ex) {
			fail("no such host", ClusterView.Cause.UNKNOWN_HOST);
			return List.of();
		}
	}

	private @Nullable ReplicaState ask(ReplicaLink open, Duration timeout) {
		try {
			ClientCall<DescribeRequest, ReplicaState> call = open.channel()
				.newCall(ReplicaGrpc.getDescribeMethod(),
						CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
			ReplicaState state = ClientCalls.futureUnaryCall(call, DescribeRequest.getDefaultInstance()).get();
			SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
			if (this.tls != null && session != null) {
				ClientCertificates.checkMember(this.tls, session);
			}
			this.serving = state.getServing();
			this.failure = Failure.none();
			return state;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return null;
		}
		catch (ExecutionException | CertificateException | RuntimeException ex) {
			Status.Code code = Status.fromThrowable(ex).getCode();
			if (code == Status.Code.UNIMPLEMENTED) {
				fail("it runs without autopilot", ClusterView.Cause.REFUSAL);
				return null;
			}
			replace(null);
			boolean late = code == Status.Code.DEADLINE_EXCEEDED;
			fail(late ? Failure.NO_RESPONSE : reason(ex), (late || isUnconnected(ex, open.address()))
					? ClusterView.Cause.UNREACHABLE : ClusterView.Cause.REFUSAL);
			return null;
		}
	}

	/** Whether a failure means that no connection could be established. Blocks. */
	static boolean isUnconnected(Exception failure, InetSocketAddress address) {
		List<Throwable> causes = Throwables.getCausalChain(failure);
		if (causes.stream()
			.anyMatch((cause) -> cause instanceof ConnectException || cause instanceof NoRouteToHostException
					|| cause instanceof SslHandshakeTimeoutException)) {
			return true;
		}
		// An unreachable network and a reset connection only differ in their messages,
		// which the operating system can translate. A plain connection tells them apart.
		return causes.stream().anyMatch(SocketException.class::isInstance) && !acceptsConnections(address);
	}

	private static boolean acceptsConnections(InetSocketAddress address) {
		try (Socket socket = new Socket(Proxy.NO_PROXY)) {
			socket.connect(address, Math.toIntExact(TIMEOUT.toMillis()));
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

	private static String reason(Exception failure) {
		Throwable cause = Throwables.getRootCause(failure);
		// Netty adds the address, which changes while the reason stays the same.
		return (cause instanceof ConnectException) ? "connection refused"
				: Objects.requireNonNullElse(cause.getMessage(), "it closes the connection");
	}

	private void fail(String reason, ClusterView.Cause cause) {
		Failure last = this.failure;
		this.serving = false;
		this.failure = new Failure(reason, cause, (last.cause == cause) ? last.sinceNanos : System.nanoTime());
	}

	private synchronized void replace(@Nullable ReplicaLink next) {
		ReplicaLink last = this.link;
		this.serving = false;
		this.link = this.closed ? null : next;
		if (last != null) {
			last.close();
		}
		if (this.closed && next != null) {
			next.close();
		}
	}

	/** Returns why there was no response, or why there is none yet. */
	PollFailure pollFailure() {
		Failure last = this.failure;
		return new PollFailure(last.reason, last.cause, Duration.ofNanos(System.nanoTime() - last.sinceNanos));
	}

	/** Returns the link if the replica takes calls. */
	@Nullable ReplicaLink serving() {
		return this.serving ? this.link : null;
	}

	/** Stops routing calls to this replica until it responds to a poll again. */
	void avoid() {
		this.serving = false;
	}

	CancellationLimiter cancelled() {
		return this.cancelled;
	}

	@Override
	public synchronized void close() {
		this.closed = true;
		replace(null);
	}

	private record Failure(String reason, ClusterView.Cause cause, long sinceNanos) {

		static final String NO_RESPONSE = "no response in time";

		static Failure none() {
			return new Failure(NO_RESPONSE, ClusterView.Cause.UNREACHABLE, System.nanoTime());
		}

	}

}
