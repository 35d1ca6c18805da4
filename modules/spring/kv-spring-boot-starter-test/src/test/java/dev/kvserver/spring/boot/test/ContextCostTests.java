package dev.kvserver.spring.boot.test;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import io.grpc.stub.StreamObserver;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Opens contexts with a test server, closes them with open watches, and logs the
 * durations. Use {@code -Dkv.contexts=800} for meaningful results.
 */
@Timeout(600)
@Tag("integration")
class ContextCostTests {

	private static final Log logger = LogFactory.getLog(ContextCostTests.class);

	private static final int CONTEXTS = Integer.getInteger("kv.contexts", 2);

	private static final int WATCHES = 10;

	@Test
	void contextsAreOpenedAndClosedWithOpenWatches() throws Exception {
		Map<Kind, Times> starts = new EnumMap<>(Kind.class);
		Map<Kind, Times> closes = new EnumMap<>(Kind.class);
		for (int i = 0; i < CONTEXTS; i++) {
			for (Kind kind : Kind.values()) {
				openAndClose(kind, starts.computeIfAbsent(kind, (added) -> new Times()),
						closes.computeIfAbsent(kind, (added) -> new Times()));
			}
		}
		starts.forEach((kind, times) -> logger.info(kind + ": start " + times + "; close " + closes.get(kind)));
	}

	private static void openAndClose(Kind kind, Times start, Times close) throws Exception {
		TestContext test = new TestContextManager(kind.type).getTestContext();
		start.begin();
		ApplicationContext context = test.getApplicationContext();
		start.end();
		CountDownLatch ended = new CountDownLatch(WATCHES);
		AutoCloseable clients = kind.watch(context, ended);
		close.begin();
		test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
		close.end();
		assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
		clients.close();
	}

	/** The server of a context. */
	enum Kind {

		NO_SERVER(WithoutServer.class) {

			@Override
			AutoCloseable watch(ApplicationContext context, CountDownLatch ended) {
				for (int i = 0; i < WATCHES; i++) {
					ended.countDown();
				}
				return () -> {
				};
			}

		},

		SLICE(OfServer.class),

		IN_PROCESS(WithServer.class),

		RANDOM_PORT(WithPort.class) {

			@Override
			AutoCloseable watch(ApplicationContext context, CountDownLatch ended) throws Exception {
				Etcd etcd = new Etcd(context.getBean(TestKv.class).endpoint());
				CountDownLatch created = new CountDownLatch(WATCHES);
				for (int i = 0; i < WATCHES; i++) {
					etcd.watch("a", new Watcher(created, ended));
				}
				assertThat(created.await(30, TimeUnit.SECONDS)).isTrue();
				return etcd;
			}

		};

		private final Class<?> type;

		Kind(Class<?> type) {
			this.type = type;
		}

		/** Opens watches that count down when they end. */
		AutoCloseable watch(ApplicationContext context, CountDownLatch ended) throws Exception {
			KvStore store = context.getBean(KvStore.class);
			CountDownLatch created = new CountDownLatch(WATCHES);
			for (int i = 0; i < WATCHES; i++) {
				store.watch(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build(),
						new Watcher(created, ended));
			}
			assertThat(created.await(30, TimeUnit.SECONDS)).isTrue();
			return () -> {
			};
		}

	}

	/** A listener for watches in process and over the network. */
	private record Watcher(CountDownLatch created,
			CountDownLatch ended) implements StreamObserver<WatchResponse>, KvStore.WatchListener {

		@Override
		public void onNext(WatchResponse response) {
			this.created.countDown();
		}

		@Override
		public void onError(Throwable failure) {
			this.ended.countDown();
		}

		@Override
		public void onCompleted() {
			this.ended.countDown();
		}

		@Override
		public void onResponse(WatchResponse response) {
			this.created.countDown();
		}

		@Override
		public void onEnded(RuntimeException cause) {
			this.ended.countDown();
		}

	}

	/**
	 * Elapsed times, and CPU times of the calling thread.
	 */
	private static final class Times {

		private final List<Long> elapsed = new ArrayList<>();

		private final List<Long> cpu = new ArrayList<>();

		private long beginElapsed;

		private long beginWorked;

		void begin() {
			this.beginElapsed = System.nanoTime();
			this.beginWorked = cpu();
		}

		void end() {
			this.elapsed.add(System.nanoTime() - this.beginElapsed);
			this.cpu.add(cpu() - this.beginWorked);
		}

		private static long cpu() {
			return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
		}

		/** Returns statistics of the second half, when the JVM is warm. */
		private static String text(List<Long> nanos) {
			long[] warm = nanos.stream().skip(nanos.size() / 2).mapToLong(Long::longValue).sorted().toArray();
			return Arrays
				.asList("best " + millis(warm[0]), "median " + millis(warm[warm.length / 2]),
						"90% " + millis(warm[warm.length * 9 / 10]))
				.toString();
		}

		private static String millis(long nanos) {
			return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
		}

		@Override
		public String toString() {
			return "elapsed " + text(this.elapsed) + ", CPU " + text(this.cpu);
		}

	}

	@SpringBootTest(classes = Application.class, properties = "kv.server.mode=external")
	static class WithoutServer {

	}

	@KvTest
	@ContextConfiguration(classes = Application.class)
	static class OfServer {

	}

	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv
	static class WithServer {

	}

	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	static class WithPort {

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
