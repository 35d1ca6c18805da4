package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

import static dev.kvserver.testing.Waiting.await;

/** Members that are reached through proxies. */
final class ProxiedCluster implements AutoCloseable {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	final ServerCluster members;

	private final List<MemberProxy> proxies = new ArrayList<>();

	/** Creates it without members. */
	ProxiedCluster(Path directory) {
		this.members = new ServerCluster(directory, 0);
		this.members.customize(MemberProxy::behindProxy);
	}

	/** Starts the initial members, with a delay in each direction. */
	void start(int size, Duration delay) throws IOException {
		for (int i = 0; i < size; i++) {
			this.proxies.add(new MemberProxy(this.members, this.members.add(), delay));
		}
		IntStream.range(0, size).forEach(this.members::start);
	}

	MemberProxy proxy(int member) {
		return this.proxies.get(member);
	}

	/** Starts puts through a member, and returns when they have completed. */
	void put(int member, int count, int valueBytes) {
		PutRequest put = PutRequest.newBuilder()
			.setKey(KEY)
			.setValue(ByteString.copyFrom(new byte[valueBytes]))
			.build();
		IntStream.range(0, count)
			.mapToObj((i) -> this.members.get(member).store().put(put))
			.toList()
			.forEach(CompletableFuture::join);
	}

	/** Returns the revision of a linearizable read through a member. */
	long read(int member) {
		return this.members.get(member)
			.store()
			.range(RangeRequest.newBuilder().setKey(KEY).build())
			.join()
			.getHeader()
			.getRevision();
	}

	/** Waits until a member serves writes and linearizable reads. */
	void awaitService(int member) {
		await("a write and a read").ignoreExceptions().until(() -> {
			put(member, 1, 1);
			return read(member) > 1;
		});
	}

	@Override
	public void close() throws IOException {
		this.members.close();
		for (MemberProxy proxy : this.proxies) {
			proxy.close();
		}
	}

}
