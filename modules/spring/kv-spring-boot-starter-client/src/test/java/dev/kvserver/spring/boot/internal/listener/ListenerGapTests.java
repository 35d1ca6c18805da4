package dev.kvserver.spring.boot.internal.listener;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.TcpProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** A listener of an external server misses no value, at its start or after a gap. */
class ListenerGapTests {

	private final RemoteServer remote = new RemoteServer(null);

	private final TcpProxy proxy = new TcpProxy(
			new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve()),
			new InetSocketAddress(InetAddress.getLoopbackAddress(), this.remote.server().port()));

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvListenerAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + this.proxy.port(),
				"kv.client.request-timeout=10m");

	@AfterEach
	void close() {
		this.proxy.close();
		this.remote.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void changeRightAfterTheStartIsTheFirstThatArrives(boolean lazy) {
		put("flags/old", "0");
		this.proxy.delay(TcpProxy.Direction.REQUESTS, Duration.ofMillis(100));
		this.contextRunner.withBean(Flags.class, Flags::new, (definition) -> definition.setLazyInit(lazy))
			.run((context) -> {
				Flags flags = context.getBean(Flags.class);
				put("flags/a", "1");
				assertThat(flags.next()).isEqualTo("flags/a=1");
			});
	}

	@Test
	@Tag("integration")
	void listenerThatBeginsAfterTheStartGetsWhatWasWrittenMeanwhile() {
		this.proxy.refuse();
		this.contextRunner.withBean(Flags.class).withPropertyValues("kv.client.request-timeout=1s").run((context) -> {
			Flags flags = context.getBean(Flags.class);
			put("flags/a", "1");
			this.proxy.listen();
			assertThat(List.of(flags.next(), flags.next())).containsExactly("gap", "flags/a=1");
			put("flags/a", "2");
			assertThat(flags.next()).isEqualTo("flags/a=2");
		});
	}

	@Test
	void startDoesNotWaitForAListenerThatIsBusyWithItsInitialValues() {
		put("flags/a", "1");
		this.contextRunner.withBean(Busy.class)
			.run((context) -> assertThat(context.getBean(Busy.class).work.complete(null)).isTrue());
	}

	@Test
	void afterAGapAKeyWithAnOldRevisionIsDelivered() {
		put("flags/old", "0");
		this.contextRunner.withBean(Flags.class).run((context) -> {
			this.proxy.refuse();
			this.proxy.cut();
			put("other", "1");
			CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(put("other", "2")).build();
			this.remote.server().store().compact(compaction).get(30, TimeUnit.SECONDS);
			this.proxy.listen();
			Flags flags = context.getBean(Flags.class);
			assertThat(List.of(flags.next(), flags.next())).containsExactly("gap", "flags/old=0");
		});
	}

	@Test
	void reconnectWithoutAGapRepeatsNothing() {
		this.contextRunner.withBean(Flags.class).run((context) -> {
			Flags flags = context.getBean(Flags.class);
			put("flags/a", "1");
			assertThat(flags.next()).isEqualTo("flags/a=1");
			this.proxy.cut();
			put("flags/b", "2");
			assertThat(flags.next()).isEqualTo("flags/b=2");
		});
	}

	private long put(String key, String value) {
		return this.remote.server().store().put(key, ByteString.copyFromUtf8(value), Duration.ofSeconds(30));
	}

	static class Flags {

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@KvListener(prefix = "flags/")
		void changed(KvEvent event) {
			this.received.add(event.keyText() + "=" + event.text());
		}

		@EventListener(KvDeletionsMissedEvent.class)
		void missed() {
			this.received.add("gap");
		}

		String next() throws InterruptedException {
			return requireNonNull(this.received.poll(30, TimeUnit.SECONDS), "nothing was received");
		}

	}

	static class Busy {

		private final CompletableFuture<Void> work = new CompletableFuture<>();

		@KvListener(prefix = "flags/", initialValues = true)
		CompletableFuture<Void> changed(KvEvent event) {
			return this.work;
		}

	}

}
