package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Libraries;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusOr;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.endpoint.Endpoint;
import dev.kvserver.client.internal.endpoint.EndpointsResolverProvider;
import dev.kvserver.client.internal.endpoint.HeapBuffers;

/** Builds a {@link GrpcKvStore}. Not thread-safe. */
public final class GrpcKvStoreBuilder {

	private final List<Endpoint> endpoints;

	private @Nullable ChannelCredentials credentials;

	private @Nullable String user;

	private String password = "";

	private Duration connectTimeout = Duration.ofSeconds(5);

	private Duration requestTimeout = RequestTimeout.DEFAULT;

	private Duration keepaliveTime = Duration.ofSeconds(30);

	private Duration keepaliveTimeout = Duration.ofSeconds(10);

	private boolean keepaliveWithoutCalls;

	private int maxAttempts = 3;

	private Duration initialBackoff = Backoff.DEFAULT_INITIAL;

	private Duration maxBackoff = Backoff.DEFAULT_MAX;

	private String loadBalancing = "round_robin";

	private Consumer<NettyChannelBuilder> customizer = (builder) -> {
	};

	GrpcKvStoreBuilder(List<String> endpoints) {
		// A list that a script has built may end with a comma.
		this.endpoints = endpoints.stream()
			.filter((text) -> !text.isBlank())
			.map(String::strip)
			.map(Endpoint::parse)
			.toList();
		Checks.require(!this.endpoints.isEmpty(), "endpoints", "'" + String.join(",", endpoints) + "'", "at least one");
	}

	/**
	 * The credentials for TLS, which is then used for all endpoints. Without them, TLS is
	 * used for {@code https} endpoints, with the authorities that Java trusts.
	 * @param value the credentials
	 * @return this builder
	 */
	public GrpcKvStoreBuilder credentials(ChannelCredentials value) {
		this.credentials = value;
		return this;
	}

	/**
	 * The user to log in. It has no effect if authentication is not enabled on the
	 * server.
	 * @param name the name of the user, not empty
	 * @param secret the password
	 * @return this builder
	 */
	public GrpcKvStoreBuilder user(String name, String secret) {
		this.user = name;
		this.password = secret;
		return this;
	}

	/**
	 * The timeout for connecting to a server.
	 * @param value the timeout, at least 1 millisecond; 5 seconds by default
	 * @return this builder
	 */
	public GrpcKvStoreBuilder connectTimeout(Duration value) {
		this.connectTimeout = atLeast("connectTimeout", value, Duration.ofMillis(1));
		return this;
	}

	/**
	 * The timeout of a call, and of the first response to a watch, including the time to
	 * connect.
	 * @param value the timeout, at least 1 millisecond; 5 seconds by default
	 * @return this builder
	 */
	public GrpcKvStoreBuilder requestTimeout(Duration value) {
		this.requestTimeout = atLeast("requestTimeout", value, Duration.ofMillis(1));
		return this;
	}

	/**
	 * Sends pings to detect dead connections.
	 * @param time the time without traffic after which a ping is sent, at least 10
	 * seconds, which is the minimum of gRPC
	 * @param timeout how long to wait for the response to a ping, at least 1 millisecond
	 * @param withoutCalls whether to send pings without active calls; the server must
	 * permit that
	 * @return this builder
	 */
	public GrpcKvStoreBuilder keepalive(Duration time, Duration timeout, boolean withoutCalls) {
		this.keepaliveTime = atLeast("keepalive time", time, Duration.ofSeconds(10));
		this.keepaliveTimeout = atLeast("keepalive timeout", timeout, Duration.ofMillis(1));
		this.keepaliveWithoutCalls = withoutCalls;
		return this;
	}

	/**
	 * The attempts of a read and the delays between them, which double each time. The
	 * delays also apply to connection attempts.
	 * @param attempts the maximum number of attempts, including the initial one; from 1
	 * to 5
	 * @param initial the delay before the second attempt, at least 1 millisecond
	 * @param max the maximum delay, not less than {@code initial}
	 * @return this builder
	 */
	public GrpcKvStoreBuilder retry(int attempts, Duration initial, Duration max) {
		Checks.require(attempts >= 1 && attempts <= 5, "attempts", attempts, "from 1 to 5");
		this.maxAttempts = attempts;
		this.initialBackoff = atLeast("initial backoff", initial, Duration.ofMillis(1));
		this.maxBackoff = atLeast("max backoff", max, initial);
		return this;
	}

	/**
	 * How calls are distributed over the endpoints.
	 * @param policy the name of a policy of gRPC: {@code round_robin}, which is the
	 * default, or {@code pick_first}
	 * @return this builder
	 */
	public GrpcKvStoreBuilder loadBalancing(String policy) {
		this.loadBalancing = policy;
		return this;
	}

	/**
	 * Customizes the channel after all other settings were applied. Its executor only
	 * serves streams: the response to a unary call goes to the thread that waits for it,
	 * or else to a pool of the client.
	 * @param value called with gRPC's builder
	 * @return this builder
	 */
	public GrpcKvStoreBuilder customizer(Consumer<NettyChannelBuilder> value) {
		this.customizer = this.customizer.andThen(value);
		return this;
	}

	/**
	 * Creates the store without connecting.
	 * @return the store
	 * @throws IllegalArgumentException if only some endpoints use TLS
	 */
	public GrpcKvStore build() {
		Libraries.requireProtobuf();
		Libraries.require("grpc-java 1.68.1", ManagedChannel.class, () -> StatusOr.class);
		ManagedChannel channel;
		try {
			channel = channel();
		}
		catch (LinkageError ex) {
			throw new IllegalStateException("gRPC cannot create a channel with " + Libraries.jarOf(ManagedChannel.class)
					+ ", " + Libraries.jarOf(NettyChannelBuilder.class) + " and " + Libraries.jarOf(EventLoop.class)
					+ ". Import io.grpc:grpc-bom and io.netty:netty-bom, and declare their artifacts without versions.",
					ex);
		}
		new Reconnector(channel, this.initialBackoff, this.maxBackoff).start();
		UnaryCall.Retries retries = new UnaryCall.Retries(this.maxAttempts, this.initialBackoff, this.maxBackoff,
				this.endpoints.size(), new OutageDetector(channel, this.requestTimeout));
		return new GrpcKvStore(channel, this.requestTimeout, this.user, this.password, retries);
	}

	ManagedChannel channel() {
		NettyChannelBuilder builder = NettyChannelBuilder
			.forTarget(EndpointsResolverProvider.target(this.endpoints), resolvedCredentials())
			.userAgent("kv-client")
			.defaultLoadBalancingPolicy(this.loadBalancing)
			.maxInboundMessageSize((int) Math.min(Integer.MAX_VALUE, HeapLimit.BYTES))
			.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) this.connectTimeout.toMillis())
			.keepAliveTime(this.keepaliveTime.toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveTimeout(this.keepaliveTimeout.toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveWithoutCalls(this.keepaliveWithoutCalls)
			// The first interceptor is the one next to the transport.
			.intercept(new WholeResponses());
		this.customizer.accept(HeapBuffers.configure(builder));
		return builder.build();
	}

	private ChannelCredentials resolvedCredentials() {
		List<Boolean> schemes = this.endpoints.stream()
			.flatMap((endpoint) -> Stream.ofNullable(endpoint.secure()))
			.distinct()
			.toList();
		if (schemes.size() > 1) {
			throw new IllegalArgumentException("endpoints: either all are https or none");
		}
		ChannelCredentials given = this.credentials;
		boolean secure = schemes.isEmpty() ? given != null : schemes.get(0);
		if (!secure && given != null) {
			throw new IllegalArgumentException("endpoints: http cannot be combined with TLS");
		}
		if (given != null) {
			return (given instanceof TlsChannelCredentials tls) ? GoCompatibleCredentials.of(tls) : given;
		}
		return secure ? GoCompatibleCredentials.of((TlsChannelCredentials) TlsChannelCredentials.create())
				: InsecureChannelCredentials.create();
	}

	private static Duration atLeast(String name, Duration value, Duration least) {
		Checks.require(value.compareTo(least) >= 0, name, value, "at least " + least);
		return value;
	}

}
