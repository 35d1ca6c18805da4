package dev.kvserver.client;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The features find out what has become of a write whose response is lost. */
class LostResponseTests {

	private final TwoInstances instances = new TwoInstances();

	private final LossyStore store = new LossyStore(this.instances.store);

	private final KvClient near = this.instances.client(this.store);

	private final KvClient far = this.instances.far;

	@AfterEach
	void close() {
		this.instances.close();
	}

	@ParameterizedTest
	@CsvSource({ "true, 0", "true, 5", "false, 0", "false, 5" })
	void counterDistinguishesItsWriteFromAnIdenticalOneOfAnotherClient(boolean applied, long start) {
		if (start > 0) {
			counter(this.far).addAndGet(start);
		}
		AtomicLong other = new AtomicLong();
		this.store.loseWrite(applied, () -> other.set(counter(this.far).incrementAndGet()));
		assertThat(counter(this.near).incrementAndGet()).isEqualTo(start + (applied ? 1 : 2));
		assertThat(other).hasValue(start + (applied ? 2 : 1));
		this.store.deliverLostWrite();
		assertThat(counter(this.far).get()).isEqualTo(start + 2);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void counterIsSetDeletedAndGivenAnExpiryOnce(boolean applied) {
		KvCounter other = counter(this.far);
		this.store.loseWrite(applied, other::incrementAndGet);
		counter(this.near).set(100);
		other.addAndGet(10);
		this.store.deliverLostWrite();
		assertThat(other.get()).isEqualTo(applied ? 111 : 110);

		this.store.loseWrite(applied, other::incrementAndGet);
		assertThat(counter(this.near).delete()).isTrue();
		other.addAndGet(10);
		this.store.deliverLostWrite();
		assertThat(other.get()).isEqualTo(applied ? 11 : 10);

		this.store.loseWrite(applied, () -> other.set(5));
		assertThat(counter(this.near).expire(Duration.ofHours(1))).isTrue();
		assertThat(requireNonNull(this.far.get("counters/a")).lease() == 0).isEqualTo(applied);
		other.set(6);
		this.store.deliverLostWrite();
		assertThat(requireNonNull(this.far.get("counters/a")).lease()).isZero();
	}

	@Test
	void resultOfACounterHasTheOtherCellsAsTheyWereAtItsWrite() {
		counter(this.far).set(0);
		this.far.put("counters/a/cell-00", "10");
		this.store.loseWrite(true, () -> this.far.put("counters/a/cell-00", "20"));
		assertThat(counter(this.near).incrementAndGet()).isEqualTo(11);
		assertThat(counter(this.near).get()).isEqualTo(21);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void withoutReceiptsAnEqualValueProvesNothing(boolean applied) {
		this.store.dropReceipts();
		counter(this.far).addAndGet(5);
		this.store.loseWrite(applied, () -> counter(this.far).incrementAndGet());
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(counter(this.near)::incrementAndGet)
			.matches(KvException::isOutcomeUnknown);
		assertThat(counter(this.far).get()).isEqualTo(applied ? 7 : 6);
	}

	@Test
	void withoutReceiptsOtherValuesProveThatNothingWasWritten() {
		this.store.dropReceipts();
		counter(this.far).addAndGet(5);
		this.store.loseWrite(false, () -> List.of(10, 10).forEach(counter(this.far)::addAndGet));
		assertThat(counter(this.near).incrementAndGet()).isEqualTo(26);
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void valueIsPutOnceEvenIfItIsGoneMeanwhile(boolean applied, boolean receipts) {
		if (!receipts) {
			this.store.dropReceipts();
		}
		AtomicLong taken = new AtomicLong();
		Runnable take = () -> taken.addAndGet(this.far.deleteAll("v/"));
		this.store.loseWrite(applied, () -> {
			take.run();
			IntStream.range(0, 70).forEach((i) -> this.far.put("other", "x"));
		});
		values(this.near).put("a", "x");
		take.run();
		this.store.deliverLostWrite();
		take.run();
		assertThat(taken).hasValue(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void onlyOneOfTwoEqualValuesIsTheFirst(boolean applied) {
		KvValues<String> others = KvValues.of(this.far, "v/", KvCodec.text());
		AtomicBoolean otherWasFirst = new AtomicBoolean();
		this.store.loseWrite(applied, () -> otherWasFirst.set(others.putIfAbsent("a", "x")));
		assertThat(KvValues.of(this.near, "v/", KvCodec.text()).putIfAbsent("a", "x")).isEqualTo(applied);
		assertThat(otherWasFirst.get()).isEqualTo(!applied);
		others.delete("a");
		this.store.deliverLostWrite();
		assertThat(others.get("a")).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void freeLockIsAcquiredWithoutWaiting(boolean applied) {
		this.store.loseGrant();
		this.store.loseWrite(applied);
		requireNonNull(this.instances.locks(this.near).tryAcquire("a")).close();
		this.store.deliverLostWrite();
		this.instances.awaitKeys("a/", 0);
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void putIsAppliedOnceAndUndoesNoLaterWrite(boolean applied, boolean receipts) {
		if (!receipts) {
			this.store.dropReceipts();
		}
		this.far.put("v/a", "mine");
		long before = this.far.put("v/a", "earlier");
		this.store.loseWrite(applied, () -> this.far.put("v/a", "meanwhile"));
		long revision = values(this.near).put("a", "mine");
		assertThat(values(this.far).get("a")).isEqualTo(applied ? "meanwhile" : "mine");
		assertThat(revision).isEqualTo(applied ? before + 1 : requireNonNull(this.far.get("v/a")).modRevision());
		this.far.put("v/a", "later");
		this.store.deliverLostWrite();
		assertThat(values(this.far).get("a")).isEqualTo("later");
		assertThat(requireNonNull(this.far.get("v/a")).version()).isEqualTo(5);
	}

	@ParameterizedTest
	@CsvSource({ "true, true, meanwhile", "false, true, meanwhile", "true, false, ", "false, false, meanwhile" })
	void putOnAnEmbeddedStoreIsAppliedOnce(boolean applied, boolean receipts, @Nullable String meanwhile) {
		if (!receipts) {
			this.store.dropReceipts();
		}
		this.store.embedAt(this.far.put("v/a", "earlier"));
		this.store.loseWrite(applied, () -> Stream.ofNullable(meanwhile).forEach((text) -> this.far.put("v/a", text)));
		values(this.near).put("a", "mine");
		this.store.deliverLostWrite();
		assertThat(values(this.far).get("a")).isEqualTo((applied && meanwhile != null) ? meanwhile : "mine");
		assertThat(requireNonNull(this.far.get("v/a")).version()).isEqualTo((meanwhile != null) ? 3 : 2);
	}

	@Test
	void equalValueFromBeforeTheCallDoesNotConfirmAPutOnAnEmbeddedStore() {
		this.store.dropReceipts();
		this.store.embedAt(this.far.put("v/a", "first"));
		this.far.put("v/a", "mine");
		this.far.put("v/a", "earlier");
		this.store.loseWrite(false);
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> values(this.near).put("a", "mine"))
			.matches(KvException::isOutcomeUnknown);
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void putThatExpiresDoesNotReturnAfterADeletion(boolean applied, boolean receipts) {
		if (!receipts) {
			this.store.dropReceipts();
		}
		this.store.loseWrite(applied, () -> this.far.delete("v/a"));
		values(this.near).put("a", "x", Duration.ofHours(1));
		assertThat(values(this.far).delete("a")).isEqualTo(!applied);
		this.store.deliverLostWrite();
		assertThat(this.far.get("v/a")).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void oneOfTwoDeletionsSucceedsAndSparesTheNextValue(boolean applied) {
		this.far.put("v/a", "x");
		AtomicBoolean other = new AtomicBoolean();
		this.store.loseWrite(applied, () -> {
			other.set(values(this.far).delete("a"));
			this.far.put("v/a", "next");
		});
		assertThat(values(this.near).delete("a")).isEqualTo(applied).isNotEqualTo(other.get());
		this.store.deliverLostWrite();
		assertThat(values(this.far).get("a")).isEqualTo("next");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void typedTransactionLearnsItsBranch(boolean applied) {
		KvValues<String> values = values(this.near);
		this.store.loseWrite(applied, () -> values(this.far).putIfAbsent("a", "x"));
		KvTxn.Branch txn = KvTxn.begin(this.near).ifAbsent(values, "a").then().put(values, "a", "x");
		assertThat(txn.otherwise().get(values, "a").commit().succeeded()).isEqualTo(applied);
		this.far.delete("v/a");
		this.store.deliverLostWrite();
		assertThat(values.get("a")).isNull();
	}

	@Test
	void typedTransactionThatWritesOtherwiseIsNotRepeated() {
		KvValues<String> values = values(this.near);
		this.store.loseWrite(true);
		KvTxn.Branch txn = KvTxn.begin(this.near).ifAbsent(values, "a").then().put(values, "a", "x");
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(txn.otherwise().delete(values, "a")::commit)
			.matches(KvException::isOutcomeUnknown);
		assertThat(values.get("a")).isEqualTo("x");
	}

	@Test
	void putNeedsNoPermissionToRead() {
		try (TestServer server = new TestServer(); GrpcKvStore user = workerOf(server, Permission.Type.WRITE)) {
			KvClient client = this.instances.client(user, (builder) -> builder.namespace(""));
			assertThat(KvValues.of(client, "fences/", KvCodec.text()).put("a", "x")).isPositive();
		}
	}

	@Test
	void valueGetsALeaseAfterALostGrant() {
		this.store.loseGrant();
		KvValues.of(this.near, "v/", KvCodec.text()).put("a", "x", Duration.ofMinutes(1));
		assertThat(requireNonNull(this.far.get("v/a")).lease()).isNotZero();
	}

	@Test
	void transactionOfTheUserIsNotRepeated() {
		this.store.loseWrite(false);
		TxnRequest put = TxnRequest.newBuilder().addSuccess(Requests.putOp(Keys.of("a"), Keys.of("x"), 0)).build();
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> this.near.txn(put));
		assertThat(this.far.get("a")).isNull();
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, 5 })
	void lostMajorityEndsTheAttemptsWithAnUnknownOutcome(long start) {
		if (start > 0) {
			counter(this.far).addAndGet(start);
		}
		this.store.loseWrite(true, () -> this.store.outage = new KvOutageException("away", false));
		assertThatExceptionOfType(KvOutageException.class).isThrownBy(counter(this.near)::incrementAndGet)
			.matches(KvException::isOutcomeUnknown);
		assertThat(this.store.refused).hasValueBetween(1, 2);
	}

	@ParameterizedTest
	@NullSource
	@EnumSource(names = { "READ", "WRITE", "READWRITE" })
	void userWithoutPermissionForFencesOnlyFailsIfAnAttemptMayStillArrive(Permission.@Nullable Type fences) {
		try (TestServer server = new TestServer(); GrpcKvStore user = workerOf(server, fences)) {
			LossyStore lossy = new LossyStore(user);
			KvValues<String> values = values(this.instances.client(lossy, (builder) -> builder.namespace("")));
			values.put("a", "x");
			lossy.loseWrite(true);
			values.put("b", "x");
			lossy.loseWrite(false);
			if (fences == Permission.Type.READWRITE) {
				values.put("c", "x");
			}
			else {
				assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> values.put("c", "x"))
					.matches(KvException::isOutcomeUnknown);
				assertThat(values.list().count()).isEqualTo(2);
			}
			lossy.deliverLostWrite();
			assertThat(values.list().count()).isEqualTo(3);
		}
	}

	/** Turns on authentication, with a user who may use the values. */
	private static GrpcKvStore workerOf(TestServer server, Permission.@Nullable Type fences) {
		try (GrpcKvStore store = server.grpc().build()) {
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(store.channel());
			for (String name : List.of("root", "worker")) {
				auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
				auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("secret").build());
				auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
			}
			auth.roleGrantPermission(permission("v", Permission.Type.READWRITE));
			if (fences != null) {
				auth.roleGrantPermission(permission("fences", fences));
			}
			auth.authEnable(AuthEnableRequest.getDefaultInstance());
		}
		return server.grpc().user("worker", "secret").build();
	}

	private static AuthRoleGrantPermissionRequest permission(String folder, Permission.Type type) {
		return AuthRoleGrantPermissionRequest.newBuilder()
			.setName("worker")
			.setPerm(Permission.newBuilder()
				.setPermType(type)
				.setKey(Keys.of(folder + "/"))
				.setRangeEnd(Keys.of(folder + "0")))
			.build();
	}

	@Test
	void repeatedWriteIsNotReportedAsRefusedAfterALostResponse() {
		this.far.put("a", "x");
		StoreWriter writer = ClientInternals.of(this.near).writer();
		TxnRequest delete = Requests.txnIf(Requests.hasValue(Keys.of("a"), Keys.of("x")),
				Requests.deleteOp(Keys.of("a")));
		this.store.loseWrite(true, () -> this.store.outage = new KvOutageException("away", false));
		assertThatExceptionOfType(KvOutageException.class)
			.isThrownBy(() -> writer.execute(Write.of(delete).idempotent()))
			.matches(KvException::isOutcomeUnknown);
		assertThat(this.far.get("a")).isNull();
	}

	private static KvValues<String> values(KvClient client) {
		return KvValues.of(client, "v/", KvCodec.text());
	}

	private static KvCounter counter(KvClient client) {
		return new KvCounters(client).counter("a");
	}

	/** Loses a request before it is applied, or its response afterwards. */
	private static final class LossyStore extends ForwardingStore {

		private final KvStore target;

		private final AtomicReference<@Nullable Consumer<TxnRequest>> loss = new AtomicReference<>();

		private final AtomicBoolean losesGrant = new AtomicBoolean();

		private final AtomicInteger refused = new AtomicInteger();

		private volatile @Nullable TxnRequest underWay;

		private volatile @Nullable KvException outage;

		private volatile boolean receipts = true;

		private volatile long localRevision;

		LossyStore(KvStore target) {
			super(target);
			this.target = target;
		}

		void loseWrite(boolean applied) {
			loseWrite(applied, () -> {
			});
		}

		/** The action runs before the client learns of the loss. */
		void loseWrite(boolean applied, Runnable meanwhile) {
			this.loss.set((request) -> {
				this.underWay = applied ? null : request;
				if (applied) {
					this.target.txn(request).join();
				}
				meanwhile.run();
			});
		}

		void deliverLostWrite() {
			assertThat(this.loss.get()).isNull();
			TxnRequest late = this.underWay;
			if (late != null) {
				this.target.txn(late).handle((response, failure) -> true).join();
			}
		}

		void loseGrant() {
			this.losesGrant.set(true);
		}

		/** Behaves like an etcd. */
		void dropReceipts() {
			this.receipts = false;
		}

		/** Behaves like an embedded store whose local copy stays at a revision. */
		void embedAt(long revision) {
			this.localRevision = revision;
		}

		@Override
		public boolean isEmbedded() {
			return this.localRevision > 0;
		}

		@Override
		public CompletableFuture<RangeResponse> range(RangeRequest request) {
			if (request.getSerializable() && isEmbedded()) {
				return super.range(request.toBuilder().setRevision(this.localRevision).build())
					.thenApply((found) -> found.toBuilder()
						.setHeader(found.getHeader().toBuilder().setRevision(this.localRevision))
						.build());
			}
			return this.receipts ? super.range(request).thenApply(LossyStore::fromOlderServer)
					: super.range(request.toBuilder().clearReceiptOf().build());
		}

		/**
		 * The server is only milliseconds old. If its answer takes longer than that, the
		 * client cannot tell that the receipts reach back to its write.
		 */
		private static RangeResponse fromOlderServer(RangeResponse response) {
			RangeResponse.Builder older = response.toBuilder();
			if (response.hasReceipt()) {
				older.getReceiptBuilder().setCoveredNanos(Long.MAX_VALUE);
			}
			return older.build();
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			KvException away = this.outage;
			if (away != null) {
				this.refused.incrementAndGet();
				return CompletableFuture.failedFuture(away);
			}
			if (request instanceof LeaseGrantRequest && this.losesGrant.getAndSet(false)) {
				return lose(() -> send.apply(this.target).join());
			}
			if (request instanceof TxnRequest txn && !Requests.isRead(txn)) {
				Consumer<TxnRequest> next = this.loss.getAndSet(null);
				if (next != null) {
					return lose(() -> next.accept(txn));
				}
			}
			return send.apply(this.target);
		}

		private static <T> CompletableFuture<T> lose(Runnable before) {
			return CompletableFuture.supplyAsync(() -> {
				before.run();
				throw new KvUnavailableException("The connection is lost", null);
			}, DaemonThreads.ASYNC);
		}

	}

}
