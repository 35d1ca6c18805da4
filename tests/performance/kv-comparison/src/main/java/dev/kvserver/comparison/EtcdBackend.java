package dev.kvserver.comparison;

import java.net.URI;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import dev.kvserver.server.KvServer;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** etcd's Lock service through gRPC's stubs. Our client keeps the leases alive. */
@Component
@Profile("etcd")
@Primary
class EtcdBackend extends KvBackend {

	/** The service has no default. This is that of {@code etcdctl lock}. */
	private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

	private final LockGrpc.LockBlockingStub service;

	/** etcd takes requests with the same lease for the same holder. */
	@SuppressWarnings("ThreadLocalUsage") // there is only one backend
	private final ThreadLocal<KvLease> leases;

	EtcdBackend(KvClient client, KvLocks locks, ObjectProvider<KvServer> server,
			ObjectProvider<ProxyManager<String>> buckets, @Value("${kv.client.endpoints}") URI member) {
		super(client, locks, server, buckets);
		this.service = LockGrpc.newBlockingStub(
				Grpc.newChannelBuilder(member.getAuthority(), InsecureChannelCredentials.create()).build());
		this.leases = ThreadLocal.withInitial(() -> client.lease(TIME_TO_LIVE, (lost) -> {
		}));
	}

	@Override
	public Runnable acquire(String name) {
		LockRequest request = LockRequest.newBuilder()
			.setName(ByteString.copyFromUtf8(name))
			.setLease(this.leases.get().id())
			.build();
		ByteString key = this.service.lock(request).getKey();
		return () -> this.service.unlock(UnlockRequest.newBuilder().setKey(key).build());
	}

	@Override
	public boolean isLeader() {
		return false;
	}

}
