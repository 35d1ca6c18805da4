package dev.kvserver.server;

import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.RevocableAgents.Stream;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.interceptor.StreamRechecks;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.server.RevocableAgents.key;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The repeated checks of open streams, on a clock that the tests move. */
@Timeout(300)
@Tag("integration")
@SuppressWarnings("NullAway.Init")
class StreamRechecksTests {

	private static final Duration INTERVAL = Duration.ofSeconds(10);

	private static final Context.Key<String> TENANT = Context.key("tenant");

	private final ManualClock clock = new ManualClock(0);

	private final AuthOptions.Builder auth = AuthOptions.builder().bcryptCost(4).declaration(AuthDeclaration.ENABLED);

	/** What the authenticator does for each API key. */
	private final Map<String, Supplier<@Nullable String>> directory = new ConcurrentHashMap<>(
			Map.of("first", () -> "acme", "second", () -> "acme"));

	/** The times at which the authenticator was asked by the thread of the checks. */
	private final List<Duration> checks = new CopyOnWriteArrayList<>();

	private final AtomicInteger intercepted = new AtomicInteger();

	private final List<WeakReference<Metadata>> seenHeaders = new CopyOnWriteArrayList<>();

	private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();

	private volatile KvGuard guard = (effect) -> true;

	private KvServer server;

	private ManagedChannel channel;

	private void open() {
		KvAuthenticator authenticator = (call, headers) -> {
			if (isChecking(Thread.currentThread())) {
				this.checks.add(now());
			}
			String apiKey = headers.get(RevocableAgents.API_KEY);
			return (apiKey != null) ? this.directory.getOrDefault(apiKey, () -> null).get() : null;
		};
		open(KvServerExtensions.builder()
			.interceptors(List.<ServerInterceptor>of(this::intercept,
					KvInterceptors.guard((effect) -> this.guard.allows(effect))))
			.authenticator(authenticator)
			.build());
		this.server.admin().putUser("acme", "secret", "acme/");
	}

	private <Q, A> ServerCall.Listener<Q> intercept(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		this.intercepted.incrementAndGet();
		this.seenHeaders.add(new WeakReference<>(headers));
		KvInterceptors.auditPrincipal("agent-7");
		return Contexts.interceptCall(Context.current().withValue(TENANT, "acme/"), call, headers, next);
	}

	private void open(KvServerExtensions extensions) {
		this.server = KvServer
			.open(KvServerOptions.builder().port(Loopback.PORT).clock(this.clock).auth(this.auth.build()).build());
		this.server.listen(extensions);
		this.channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.port()).usePlaintext().build();
	}

	@AfterEach
	void close() {
		this.channel.shutdownNow();
		this.server.close();
	}

	@Test
	void onlyRevokedStreamsEnd() {
		RevocableAgents agents = new RevocableAgents();
		open(agents.extensions());
		agents.assertOnlyRevokedStreamsEnd(this.server, this.channel, this::tick);
	}

	@Test
	void anotherNameEndsTheStreamInTheFirstRound() {
		open();
		Stream<?, ?> renamed = watch("first");
		Stream<?, ?> unknown = watch("second");
		this.directory.put("first", () -> "root");
		this.directory.remove("second");
		tick();
		renamed.assertIsCutOff(() -> {
		});
		unknown.assertIsCutOff(() -> {
		});
		assertThat(this.checks).containsExactly(INTERVAL, INTERVAL);
	}

	@Test
	void logSaysWhoseStreamHasEndedAndHasNoErrorForTheReconnection() {
		open();
		Stream<?, ?> revoked = watch("first");
		try (Logged endings = new Logged(StreamRechecks.class.getName());
				Logged refusals = new Logged(AuthInterceptor.class.getName())) {
			this.directory.put("first", () -> {
				throw new SecurityException("Unknown API key");
			});
			revoked.assertIsCutOff(this::tick);
			assertThat(endings.lines()).singleElement()
				.asString()
				.contains("etcdserverpb.Watch/Watch", "127.0.0.1", "'agent-7'", "the authenticator", "'acme'");
			Channel again = ClientInterceptors.intercept(this.channel,
					MetadataUtils.newAttachHeadersInterceptor(key("first")));
			assertThat(AuthServer.call(again, KVGrpc.getRangeMethod(), Requests.range(Keys.of("acme/a"))).getCode())
				.isEqualTo(Status.Code.UNAUTHENTICATED);
			assertThat(refusals.lines()).isNotEmpty()
				.allMatch((line) -> line.startsWith("The authenticator has rejected a call"));
		}
	}

	@Test
	void passwordDoesNotMatterToCallersOfTheAuthenticator() {
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		this.server.admin().putUser("acme", "replaced", "acme/");
		for (int i = 0; i < 3; i++) {
			assertReceivesEvents(stream);
			rounds(1, INTERVAL);
		}
		assertReceivesEvents(stream);
	}

	@Test
	void validCallerNoticesNothingAndPlainInterceptorsDoNotRunAgain() {
		List<String> seen = new CopyOnWriteArrayList<>();
		this.guard = (effect) -> seen.add(effect.method() + " " + effect.user() + " " + effect.principal() + " "
				+ effect.isWithin(TENANT.get()) + " " + effect.isReadOnly());
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		rounds(3, INTERVAL);
		assertReceivesEvents(stream);
		assertThat(this.intercepted).hasValue(1);
		assertThat(seen).hasSize(4).containsOnly("etcdserverpb.Watch/Watch acme agent-7 true true");
	}

	@Test
	void streamOfTheGatewayEnds() throws Exception {
		open();
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + "/v3/watch"))
			.header("Grpc-Metadata-X-Api-Key", "first")
			.POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YWNtZS9h\"}}"))
			.build();
		try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
			Iterator<String> lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body().iterator();
			assertThat(lines.next()).contains("\"created\":true");
			this.guard = (effect) -> !effect.reads("acme/a");
			tick();
			assertThat(lines.next()).contains("the credentials or permissions of this stream have changed");
			assertThat(lines.hasNext()).isFalse();
		}
	}

	@Test
	void guardThatFailsLeavesStreamsOpenWithOneWarningForEachRound() {
		open();
		List<Stream<WatchRequest, WatchResponse>> streams = List.of(watch("first"), watch("second"));
		this.guard = (effect) -> {
			throw new IllegalStateException("The directory\nis down");
		};
		try (Logged log = new Logged(StreamRechecks.class.getName())) {
			rounds(4, Duration.ofMinutes(3));
			assertThat(log.lines()).hasSize(4)
				.allMatch((line) -> line.startsWith("2 open streams") && line.contains("The directory")
						&& !line.contains("\n"));
		}
		assertThat(streams).allMatch(Stream::isOpen);
		this.directory.remove("first");
		streams.get(0).assertIsCutOff(this::tick);
		assertReceivesEvents(streams.get(1));
	}

	@Test
	void authenticatorThatFailsForAllCallersEndsNoStream() {
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		this.directory.replaceAll((apiKey, owner) -> StreamRechecksTests::fail);
		rounds(1, INTERVAL);
		AuthServer.call(this.channel, KVGrpc.getRangeMethod(), Requests.range(Keys.of("anonymous")));
		rounds(4, Duration.ofMinutes(10));
		assertReceivesEvents(stream);
	}

	@Test
	void authenticatorThatFailsForOneCallerEndsItsStreamAfterFiveMinutes() {
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		Stream<WatchRequest, WatchResponse> other = watch("second");
		this.directory.put("first", StreamRechecksTests::fail);
		rounds(5, Duration.ofMinutes(1));
		assertReceivesEvents(stream);
		rounds(1, Duration.ofMinutes(1));
		stream.assertIsCutOff(() -> {
		});
		assertReceivesEvents(other);
	}

	@Test
	void authenticatorHasToFailThreeTimesInARow() {
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		watch("second");
		for (int i = 0; i < 2; i++) {
			this.directory.put("first", () -> "acme");
			rounds(1, Duration.ofHours(1));
			this.directory.put("first", StreamRechecksTests::fail);
			rounds(2, Duration.ofHours(1));
		}
		assertReceivesEvents(stream);
		rounds(1, INTERVAL);
		stream.assertIsCutOff(() -> {
		});
	}

	@Test
	void reportedOutageEndsNoStream() {
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		watch("second");
		this.directory.put("first", () -> {
			throw new KvException(Status.Code.UNAVAILABLE, "One of the directories is down", null);
		});
		rounds(4, Duration.ofHours(1));
		assertReceivesEvents(stream);
	}

	@Test
	void authenticatorEndsNoStreamWhileAuthenticationIsDisabled() {
		this.auth.declaration(null);
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		Stream<?, ?> guarded = RevocableAgents.watch(this.channel, key("second"), "guarded/");
		this.directory.clear();
		this.guard = (effect) -> !effect.reads("guarded/");
		tick();
		guarded.assertIsCutOff(() -> {
		});
		awaitRest();
		assertReceivesEvents(stream);
	}

	@Test
	void guardKnowsTheUserAfterItsTokenHasEnded() {
		this.guard = (effect) -> effect.reads("acme/public") || effect.user().equals("acme");
		this.auth.tokenTimeToLive(Duration.ofSeconds(1));
		open();
		Metadata token = new Metadata();
		token.put(AuthServer.TOKEN,
				AuthGrpc.newBlockingStub(this.channel)
					.authenticate(AuthenticateRequest.newBuilder().setName("acme").setPassword("secret").build())
					.getToken());
		Stream<WatchRequest, WatchResponse> known = RevocableAgents.watch(this.channel, token, "acme/a");
		Stream<?, ?> neverAsked = RevocableAgents.watch(this.channel, token, "acme/public");
		Channel login = ClientInterceptors.intercept(this.channel, MetadataUtils.newAttachHeadersInterceptor(token));
		await("the end of the token").until(() -> {
			rounds(3, INTERVAL);
			return !AuthServer.call(login, KVGrpc.getRangeMethod(), Requests.range(Keys.of("acme/a"))).isOk();
		});
		this.guard = (effect) -> effect.user().equals("acme");
		rounds(2, INTERVAL);
		neverAsked.assertIsCutOff(this::tick);
		assertReceivesEvents(known);
		this.guard = (effect) -> !effect.user().equals("acme");
		known.assertIsCutOff(this::tick);
	}

	@Test
	void waitingLockKeepsItsPlace() {
		open();
		List<Stream<LockRequest, ?>> contenders = new ArrayList<>();
		List<Long> leases = new ArrayList<>();
		for (String apiKey : List.of("second", "first")) {
			leases.add(this.server.store()
				.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(9_000).build())
				.join()
				.getID());
			contenders.add(new Stream<>(this.channel, LockGrpc.getLockMethod(), key(apiKey)));
			contenders.getLast()
				.send(LockRequest.newBuilder().setName(Keys.of("acme/lock")).setLease(leases.getLast()).build());
			RangeRequest queue = Requests.range(Keys.of("acme/lock/"))
				.toBuilder()
				.setRangeEnd(Keys.of("acme/lock0"))
				.build();
			await("the contender's key")
				.until(() -> this.server.store().range(queue).join().getCount() == leases.size());
		}
		Stream<?, ?> watch = watch("first");
		this.directory.remove("first");
		watch.assertIsCutOff(this::tick);
		awaitRest();
		this.server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leases.getFirst()).build()).join();
		assertThat(contenders.getLast().next()).isNotNull();
	}

	@Test
	void slowRoundIsFollowedByThreeTimesAsLongARest() {
		open();
		watch("first");
		this.directory.put("first", () -> {
			this.clock.advance(Duration.ofSeconds(20));
			return "acme";
		});
		rounds(1, INTERVAL);
		this.directory.put("first", () -> {
			this.clock.advance(Duration.ofSeconds(20));
			return fail();
		});
		this.clock.advance(Duration.ofSeconds(59));
		awaitRest();
		rounds(1, Duration.ofSeconds(1));
		// Waiting for a directory that is down does not lengthen the rest.
		rounds(1, INTERVAL);
		assertThat(this.checks).extracting(Duration::toSeconds).containsExactly(10L, 90L, 120L);
	}

	@Test
	void intervalOfZeroTurnsTheChecksOff() {
		this.auth.recheckInterval(Duration.ZERO);
		open();
		Stream<WatchRequest, WatchResponse> stream = watch("first");
		this.directory.clear();
		this.clock.advance(Duration.ofHours(1));
		assertReceivesEvents(stream);
		assertThat(checkingThreads()).isEmpty();
	}

	@Test
	void interceptorThatDropsTheContextCausesOneWarning() {
		this.auth.declaration(null);
		open(KvServerExtensions.builder()
			.interceptors(List.<ServerInterceptor>of(StreamRechecksTests::dropContext))
			.build());
		try (Logged log = new Logged(StreamRechecks.class.getName())) {
			watch("first");
			watch("second");
			assertThat(log.lines()).singleElement().asString().contains("dropped the gRPC context");
		}
	}

	private static <Q, A> ServerCall.Listener<Q> dropContext(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return Contexts.interceptCall(Context.ROOT, call, headers, next);
	}

	@Test
	void blockedCheckDoesNotKeepTheServerFromClosing() {
		open();
		watch("first");
		CompletableFuture<String> answer = new CompletableFuture<>();
		this.directory.put("first", answer::join);
		tick();
		await("the check").until(() -> !this.checks.isEmpty());
		this.server.close();
		answer.complete("acme");
		await("the end of the thread").until(() -> checkingThreads().isEmpty());
	}

	@Test
	void nothingRefersToStreamsThatHaveEnded() {
		open();
		Stream<?, ?> revoked = watch("first");
		Stream<?, ?> cancelled = watch("second");
		rounds(1, INTERVAL);
		this.directory.remove("first");
		revoked.assertIsCutOff(this::tick);
		cancelled.cancel();
		assertThat(this.seenHeaders).hasSize(2);
		await("the release of the calls").until(() -> {
			System.gc();
			return this.seenHeaders.stream().allMatch((headers) -> headers.refersTo(null));
		});
	}

	private static String fail() {
		throw new IllegalStateException("No such key, or no directory");
	}

	private Stream<WatchRequest, WatchResponse> watch(String apiKey) {
		return RevocableAgents.watch(this.channel, key(apiKey), "acme/a");
	}

	private void assertReceivesEvents(Stream<WatchRequest, WatchResponse> stream) {
		long revision = this.server.store()
			.put(Requests.put(Keys.of("acme/a"), Keys.of("news"), 0))
			.join()
			.getHeader()
			.getRevision();
		await("the event").until(() -> stream.next().getEventsList().getLast().getKv().getModRevision() == revision);
	}

	private Duration now() {
		return Duration.ofNanos(this.clock.nanoTime());
	}

	private void tick() {
		this.clock.advance(INTERVAL);
	}

	/** Runs whole rounds, each after a step of the clock. */
	private void rounds(int count, Duration step) {
		for (int i = 0; i < count; i++) {
			int before = this.checks.size();
			this.clock.advance(step);
			await("a round").until(() -> this.checks.size() > before);
			awaitRest();
		}
	}

	private void awaitRest() {
		await("the end of the round").until(() -> checkingThreads().stream()
			.map(Thread::getStackTrace)
			.anyMatch((stack) -> stack.length > 0 && stack[0].getMethodName().startsWith("wait")));
	}

	private List<Thread> checkingThreads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> isChecking(thread) && !this.earlierThreads.contains(thread))
			.toList();
	}

	private static boolean isChecking(Thread thread) {
		return thread.getName().startsWith("kv-recheck");
	}

}
