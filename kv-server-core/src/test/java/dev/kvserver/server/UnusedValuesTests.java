package dev.kvserver.server;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A watcher gets the events of an ordinary one, without the values that it does not use.
 */
@Timeout(120)
class UnusedValuesTests {

	private static final long LEASE = 7;

	@AutoClose
	private final AuthServer server = AuthServer
		.open(KvServerOptions.builder().memoryBytes(MemoryPlan.SMALL_BYTES).port(Loopback.PORT).build());

	private final KvStore store = this.server.server().store();

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void syncedWatchersAndThoseThatCatchUpGetNoUnusedValues(boolean embedded) throws Exception {
		Map<UnusedValues, BlockingQueue<Event>> synced = new EnumMap<>(UnusedValues.class);
		for (UnusedValues unused : EnumSet.complementOf(EnumSet.of(UnusedValues.UNRECOGNIZED))) {
			synced.put(unused, watch(request().setUnusedValues(unused), embedded));
		}
		this.store.leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build()).join();
		write(put("a", "1"));
		write(put("b", "2"));
		write(put("a", "3"), put("b", "4"));
		write(Requests.deleteOp(Keys.of("b")));
		List<Event> whole = take(watch(request().setStartRevision(1), embedded), 5);
		Map<UnusedValues, String> expected = Map.of(UnusedValues.NONE, "a:>1 b:>2 a:1>3 b:2>4 b:4>",
				UnusedValues.OVERWRITTEN, "a:>1 b:>2 a:>3 b:>4 b:4>", UnusedValues.AFTER_FIRST_KEY,
				"a:>1 b:> a:>3 b:> b:4>", UnusedValues.ALL, "a:> b:> a:> b:> b:4>");
		for (UnusedValues unused : EnumSet.complementOf(EnumSet.of(UnusedValues.UNRECOGNIZED))) {
			List<Event> events = take(requireNonNull(synced.get(unused)), 5);
			assertThat(String.join(" ", events.stream().map(UnusedValuesTests::text).toList()))
				.isEqualTo(expected.get(unused));
			assertThat(withoutValues(events)).isEqualTo(withoutValues(whole));
			assertThat(take(watch(request().setStartRevision(1).setUnusedValues(unused), embedded), 5))
				.isEqualTo(events);
		}
	}

	@Test
	void numberOfALaterReleaseLeavesEventsWhole() throws Exception {
		write(Requests.putOp(Keys.of("b"), Keys.of("1"), 0));
		assertThat(text(watch(request().setStartRevision(1).setUnusedValuesValue(99), false).take())).isEqualTo("b:>1");
	}

	/** The previous values of the deletions make the revision too large for one step. */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Tag("integration")
	void largeRevisionFromTheStoreHasNoUnusedValues(boolean fragment) throws Exception {
		for (int i = 0; i < 80; i++) {
			write(Requests.putOp(Keys.of("b" + i), ByteString.copyFrom(new byte[100_000]), 0));
		}
		long revision = write(
				Requests.op(DeleteRangeRequest.newBuilder().setKey(Keys.of("b")).setRangeEnd(Keys.of("c")).build()),
				Requests.putOp(Keys.of("c"), Keys.of("1"), 0));
		List<Event> events = take(
				watch(request().setStartRevision(1).setFragment(fragment).setUnusedValues(UnusedValues.ALL), false),
				161);
		assertThat(events).allMatch((event) -> event.getKv().getValue().isEmpty());
		assertThat(events.stream().mapToInt((event) -> event.getPrevKv().getValue().size()).sum()).isEqualTo(8_000_000);
		assertThat(events.get(160).getKv().getModRevision()).isEqualTo(revision);
	}

	private static WatchCreateRequest.Builder request() {
		return WatchCreateRequest.newBuilder().setKey(Keys.of("a")).setRangeEnd(Keys.of("z")).setPrevKv(true);
	}

	private static RequestOp put(String key, String value) {
		return Requests.putOp(Keys.of(key), Keys.of(value), LEASE);
	}

	private long write(RequestOp... operations) {
		return this.store.txn(TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build())
			.join()
			.getHeader()
			.getRevision();
	}

	/** Returns when the watcher is created. */
	private BlockingQueue<Event> watch(WatchCreateRequest.Builder request, boolean embedded) {
		BlockingQueue<Event> events = new LinkedBlockingQueue<>();
		CompletableFuture<WatchResponse> created = new CompletableFuture<>();
		KvStore.WatchListener listener = (response) -> {
			created.complete(response);
			events.addAll(response.getEventsList());
		};
		if (embedded) {
			this.store.watch(request.build(), listener);
		}
		else {
			ClientCall<WatchRequest, WatchResponse> call = this.server.anonymous()
				.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(32 << 20));
			call.start(new ClientCall.Listener<>() {

				@Override
				public void onMessage(WatchResponse response) {
					listener.onResponse(response);
				}

			}, new Metadata());
			call.request(Integer.MAX_VALUE);
			call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
		}
		assertThat(created.join().getCanceled()).isFalse();
		return events;
	}

	private static List<Event> take(BlockingQueue<Event> events, int count) throws InterruptedException {
		List<Event> taken = new ArrayList<>();
		while (taken.size() < count) {
			taken.add(events.take());
		}
		return taken;
	}

	private static String text(Event event) {
		return event.getKv().getKey().toStringUtf8() + ":" + event.getPrevKv().getValue().toStringUtf8() + ">"
				+ event.getKv().getValue().toStringUtf8();
	}

	private static List<Event> withoutValues(List<Event> events) {
		return events.stream()
			.map((event) -> event.toBuilder().clearPrevKv().setKv(event.getKv().toBuilder().clearValue()).build())
			.toList();
	}

}
