package dev.kvserver.spring.cache;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import dev.kvserver.testing.KeyLayoutPage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.SimpleKey;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SharedValuesTests {

	@AutoClose
	private final Instances instances = new Instances(true);

	private final Instance one = this.instances.start();

	private final Instance other = this.instances.start();

	private final String prefix = this.instances.properties().getPrefix();

	record Book(String title, List<LocalDate> editions, Map<String, BigDecimal> prices) implements Serializable {
	}

	@Test
	void keysAreThoseOfTheKeyLayoutPage() throws Exception {
		this.one.cache().put("b", "two");
		CompletableFuture<String> loaded = beginLoad(this.one);
		KeyLayoutPage.assertDescribes("Caches",
				this.one.client()
					.getAll(this.prefix)
					.stream()
					.map(KvEntry::keyText)
					.map((key) -> key.replace(this.prefix, new KvCacheProperties().getPrefix()))
					.toList());
		loaded.complete("one");
	}

	@Test
	void otherInstancesFindWhatWasPutOrLoaded() {
		Book book = new Book("Emma", List.of(LocalDate.EPOCH), new HashMap<>(Map.of("EUR", BigDecimal.TEN)));
		this.one.cache().put("a", book);
		this.one.cache().get("b", () -> null);
		Cache call = this.one.cacheable();
		call.get("c");
		call.put("c", "three");
		assertThat(this.other.cache().get("a", Book.class)).isEqualTo(book);
		assertThat(this.other.cache().get("b", () -> "loaded")).isNull();
		assertThat(this.other.cache().putIfAbsent("c", "four")).extracting(ValueWrapper::get).isEqualTo("three");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void uriIsSharedAndAnUnknownTypeOfKeyIsLoggedOnce(CapturedOutput output) {
		this.one.cache().get(URI.create("https://example.com/a"), () -> "one");
		assertThat(this.other.cache().get(URI.create("https://EXAMPLE.com/a"), String.class)).isEqualTo("one");
		assertThat(output).doesNotContain("does not share");
		this.one.cache().get(new SimpleKey(1, new AtomicLong()), () -> "one");
		this.one.cache().put(new AtomicLong(), "two");
		assertThat(output.getAll()).containsOnlyOnce("does not share").contains(AtomicLong.class.getName());
	}

	@Test
	void copyExpiresWithTheSharedValue() {
		this.one.cache().put("a", "one");
		this.other.timer().advance(Instances.TIME_TO_LIVE.minusHours(1));
		assertThat(this.other.cache().get("a")).isNotNull();
		this.other.timer().advance(Duration.ofHours(2));
		assertThat(this.other.cache().get("a")).isNull();
	}

	@Test
	void valuesThatAnotherClientDeletesOrOverwritesAreEvicted() {
		List.of(1, 2, 3).forEach((key) -> this.one.hold(key, "old"));
		ValueWrapper untouched = ((CoherentCache) this.one.cache()).parts().copy().find(3);
		this.other.client().delete(this.prefix + "values/books/Integer:1");
		this.other.client().put(this.prefix + "values/books/Integer:2", "other");
		await("the evictions").until(() -> this.one.cache().get(1) == null && this.one.cache().get(2) == null);
		assertThat(((CoherentCache) this.one.cache()).parts().copy().find(3)).isNotNull().isSameAs(untouched);
	}

	@Test
	void instanceDoesNotReceiveValuesThatItDoesNotLookUp() {
		this.one.hold("a", "old");
		this.other.cache().put("b", "x".repeat(100_000));
		this.other.cache().evict("a");
		await("the eviction").until(() -> this.one.cache().get("a") == null);
		List<Event> events = this.one.connection().events();
		assertThat(events).anyMatch((event) -> event.getKv().getKey().toStringUtf8().endsWith("/values/books/\"b\""));
		int bytes = events.stream().mapToInt(Event::getSerializedSize).sum();
		if (System.getProperty("kv.endpoint") == null) {
			assertThat(bytes).isLessThan(5_000);
		}
		else {
			// etcd ignores the field, and sends whole events.
			assertThat(bytes).isGreaterThan(100_000);
		}
	}

	@Test
	void valueThatIsTooLargeStaysInItsInstance() {
		for (int size : List.of(1_700_000, 5_000_000)) {
			this.other.hold(size, "old");
			byte[] value = new byte[size];
			this.one.cache().put(size, value);
			assertThat(this.one.afterTheBound().get(size, byte[].class)).hasSameSizeAs(value);
			assertThat(this.other.afterTheBound().get(size)).isNull();
		}
	}

	@Test
	void instanceWaitsForTheLoadOfAnother() {
		CompletableFuture<String> loaded = beginLoad(this.one);
		CompletableFuture<String> waiting = waitForLoad();
		assertThat(this.other.cache().get("b", () -> "other key")).isEqualTo("other key");
		loaded.complete("one");
		assertThat(waiting.join()).isEqualTo("one");
	}

	@Test
	void instanceLoadsIfTheOtherLoadFails() {
		CompletableFuture<String> loaded = beginLoad(this.one);
		CompletableFuture<String> waiting = waitForLoad();
		loaded.completeExceptionally(new IOException("no database"));
		assertThat(waiting.join()).isEqualTo("two");
	}

	@Test
	void lockOfALoaderThatHasDiedExpiresAfterFiveSeconds() {
		var unused = beginLoad(this.one);
		long lease = this.one.client().getAll(this.prefix + "loads/").get(0).lease();
		CompletableFuture<String> waiting = waitForLoad();
		this.one.connection().set(State.DOWN);
		KvStore store = this.other.client().store();
		assertThat(store.leaseKeepAlive(lease).join().getTTL()).isEqualTo(5);
		store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
		assertThat(waiting.join()).isEqualTo("two");
	}

	@Test
	void instanceLoadsIfTheOtherLoadHangs() {
		var unused = beginLoad(this.one);
		CompletableFuture<String> waiting = waitForLoad();
		this.other.timer().skip(Duration.ofSeconds(30));
		assertThat(waiting.join()).isEqualTo("two");
	}

	/** The first thread waits for the other instance, and the second for the first. */
	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void interruptOnlyEndsTheWaitOfItsThread(int interrupted) {
		CompletableFuture<String> loaded = beginLoad(this.one);
		List<Thread> threads = new ArrayList<>();
		List<FutureTask<String>> calls = List.of(new FutureTask<>(this::getOrGiveUp),
				new FutureTask<>(this::getOrGiveUp));
		for (FutureTask<String> call : calls) {
			Thread thread = new Thread(call);
			threads.add(thread);
			thread.start();
			await().until(() -> this.one.client().getAll(this.prefix + "loads/").size() == 2
					&& thread.getState() == Thread.State.WAITING);
		}
		threads.get(interrupted).interrupt();
		assertThat(calls.get(interrupted)).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("gave up");
		loaded.complete("one");
		assertThat(calls.get(1 - interrupted)).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("one");
		await("the release of the lock").until(() -> this.one.client().getAll(this.prefix + "loads/").isEmpty());
	}

	private String getOrGiveUp() {
		try {
			return requireNonNull(this.other.cache().get("a", () -> "two"));
		}
		catch (Cache.ValueRetrievalException ex) {
			assertThat(ex).hasRootCauseInstanceOf(InterruptedException.class);
			assertThat(Thread.interrupted()).isTrue();
			return "gave up";
		}
	}

	private CompletableFuture<String> beginLoad(Instance instance) {
		CompletableFuture<String> loaded = new CompletableFuture<>();
		CompletableFuture<?> loading = new CompletableFuture<>();
		var unused = instance.cache().retrieve("a", () -> {
			loading.complete(null);
			return loaded;
		});
		loading.join();
		return loaded;
	}

	private CompletableFuture<String> waitForLoad() {
		CompletableFuture<String> waiting = this.other.retrieveInBackground("a", "two");
		await("a second request for the lock")
			.until(() -> this.one.client().getAll(this.prefix + "loads/").size() == 2);
		return waiting;
	}

	@Test
	void fullStoreIsFreedByClearingAndLoadsGoOn() {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			Duration timeout = Duration.ofMinutes(1);
			Instance instance = this.instances.start(server.store(), timeout, () -> {
			});
			instance.cache().put("a", "large");
			ServerInternals.of(server).controls().alarm(AlarmType.NOSPACE, true, timeout);
			assertThat(instance.cache().get("b", () -> "loaded")).isEqualTo("loaded");
			assertThatThrownBy(instance.cache()::clear).isSameAs(EtcdError.NO_SPACE.exception());
			assertThat(instance.client().getAll(this.prefix + "values/")).isEmpty();
		}
	}

	@Test
	void codecReplacesSerialization() {
		List.of(this.one, this.other).forEach((each) -> each.manager().setCodec("books", KvCodec.text()));
		List<String> texts = List.of("text", "", "\0", "\0\0");
		texts.forEach((text) -> this.one.cache().put(text, text));
		assertThat(texts).allMatch((text) -> text.equals(this.other.cache().get(text, String.class)));
		assertThat(this.one.client().get(this.prefix + "values/books/\"text\""))
			.extracting(
					(entry) -> ClientInternals.of(this.one.client()).encryption().decrypt(entry.key(), entry.value()))
			.extracting((plaintext) -> requireNonNull(plaintext).substring(1 + Long.BYTES))
			.isEqualTo(ByteString.copyFromUtf8("text"));
		assertThatIllegalStateException().isThrownBy(() -> this.one.manager().setCodec("books", KvCodec.text()));
	}

	@Test
	void valueOnlyHasToBeSerializable() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.one.cache().put("a", new Object()))
			.withMessageContaining("Serializable");

		this.instances.start().cache().put("a", new File("a"));
		assertThat(this.instances.start().cache().get("a", File.class)).hasName("a");
	}

	@Test
	void putThatOnlyEvictsAlsoEndsTheLoadsOfOthers() {
		assertThat(this.one.cache().get("a")).isNull();
		this.other.cache().evict("a");
		assertThat(this.other.cache().get("a")).isNull();
		assertThat(this.one.client().getAll(this.prefix + "misses/")).hasSize(1);
		this.one.cache().put("a", "new");
		assertThat(this.one.client().getAll(this.prefix + "misses/")).isEmpty();
	}

	@Test
	void valueThatIsRejectedEvictsTheOldOne() {
		this.one.cache().put("a", "old");
		assertThat(this.other.cache().get("a", String.class)).isEqualTo("old");
		assertThatIllegalArgumentException().isThrownBy(() -> this.one.cache().put("a", new Object()));
		assertThat(this.one.cache().get("a")).isNull();
		await("the eviction").until(() -> this.other.cache().get("a") == null);
	}

	@Test
	void replayedValueKeepsItsDeadline() {
		String key = this.prefix + "values/books/Integer:0";
		this.one.cache().put(0, "admin");
		this.one.client().put(key, requireNonNull(this.one.client().get(key)).value());
		this.other.timer().advance(Instances.TIME_TO_LIVE.plusHours(1));
		assertThat(this.other.cache().get(0)).isNull();
	}

	@Test
	void forgedOrCopiedValueIsReplaced() {
		this.one.cache().put(0, "private");
		KvEntry original = requireNonNull(this.one.client().get(this.prefix + "values/books/Integer:0"));
		assertThat(original.text()).doesNotContain("private");
		int key = 0;
		for (ByteString bytes : List.of(original.value(), new KvSerialization(null).encode("forged"),
				ByteString.copyFrom(new byte[1]))) {
			this.one.client().put(this.prefix + "values/books/Integer:" + ++key, bytes);
			assertThat(this.one.cache().get(key, () -> "loaded")).isEqualTo("loaded");
			assertThat(this.other.cache().get(key, String.class)).isEqualTo("loaded");
		}
	}

	@Test
	void valueOfALaterFormatIsAMissThatOnlyAChangeRemoves() {
		String key = this.prefix + "values/books/Integer:0";
		ByteString later = ClientInternals.of(this.one.client())
			.encryption()
			.encrypt(Keys.of(key), ByteString.copyFrom(new byte[] { 99 }));
		this.one.client().put(key, later);
		assertThat(this.one.cache().get(0, () -> "loaded")).isEqualTo("loaded");
		Cache call = this.other.cacheable();
		assertThat(call.get(0)).isNull();
		call.put(0, "loaded");
		assertThat(this.other.cache().get(0, String.class)).isEqualTo("loaded");
		assertThat(this.one.client().getAll(this.prefix)).extracting(KvEntry::value).containsExactly(later);

		this.one.cache().evict(0);
		assertThat(this.one.client().get(key)).isNull();
	}

	@Test
	void changeOfALaterFormatEmptiesTheLocalCopies() {
		this.one.hold(0, "old");
		this.other.client().put(this.prefix + "changes", "evict-many books Integer:1");
		await("an empty copy").until(() -> ((CoherentCache) this.one.cache()).parts().copy().find(0) == null);
	}

}
