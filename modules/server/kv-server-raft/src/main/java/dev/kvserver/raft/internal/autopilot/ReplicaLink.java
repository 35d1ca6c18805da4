package dev.kvserver.raft.internal.autopilot;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.internal.endpoint.HeapBuffers;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.raft.internal.peer.PeerCredentials;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the peer port of another replica, with the credentials of a member.
 * Calls fail at once if it cannot be opened. Thread-safe.
 */
public final class ReplicaLink implements AutoCloseable {

	/**
	 * The flow-control window: how many response bytes a call buffers before the caller
	 * requests them.
	 */
	public static final int WINDOW_BYTES = 128 << 10;

	private static final ApplicationProtocolConfig HTTP2 = new ApplicationProtocolConfig(Protocol.ALPN,
			SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, "h2");

	private final GrpcKvStore store;

	private final InetSocketAddress address;

	/**
	 * Creates a link, which connects with the first call. Blocks to load the credentials.
	 * @param url the peer URL of the replica, whose scheme says whether to use TLS
	 * @param address the resolved address of that URL
	 * @param tls the options of the peer port, {@code null} for none
	 * @param timeout the timeout for calls through {@link #store()}
	 */
	public ReplicaLink(String url, InetSocketAddress address, @Nullable TlsOptions tls, Duration timeout) {
		this.address = address;
		URI uri = URI.create(url);
		Metadata headers = new Metadata();
		headers.put(ResponseParts.REPLICA_HEADER, "true");
		this.store = GrpcKvStore
			.on(HeapBuffers.configure(NettyChannelBuilder.forAddress(address, credentials(uri, tls)))
				.overrideAuthority(uri.getRawAuthority())
				.maxInboundMessageSize(Integer.MAX_VALUE)
				.flowControlWindow(WINDOW_BYTES)
				.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
				.intercept(new FailFast(), MetadataUtils.newAttachHeadersInterceptor(headers))
				.build(), timeout);
	}

	private static ChannelCredentials credentials(URI url, @Nullable TlsOptions tls) {
		return PeerCredentials.isSecure(url)
				? NettySslContextChannelCredentials.create(new JdkSslContext(MemberTls.context(tls), true, null,
						IdentityCipherSuiteFilter.INSTANCE_DEFAULTING_TO_SUPPORTED_CIPHERS, HTTP2, ClientAuth.NONE,
						null, false))
				: InsecureChannelCredentials.create();
	}

	/** Returns the channel for any service of that port. */
	public Channel channel() {
		return this.store.channel();
	}

	/** Returns the store of the replica, with all permissions. */
	public KvStore store() {
		return this.store;
	}

	/** Closes the connection. Calls in progress fail. */
	InetSocketAddress address() {
		return this.address;
	}

	@Override
	public void close() {
		this.store.close();
	}

	/**
	 * Disables wait-for-ready, so that the caller can try another replica instead of
	 * waiting.
	 */
	private static final class FailFast implements ClientInterceptor {

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			return next.newCall(method, options.withoutWaitForReady());
		}

	}

}
