package dev.kvserver.spring.boot.server.internal.embedded;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.autoconfigure.JetcdAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** jetcd's client with the embedded server. */
class InProcessRedirectTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final ApplicationContextRunner clientRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvClientAutoConfiguration.class, JetcdAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.client.namespace=app/");

	@Test
	void jetcdReachesTheEmbeddedServer() {
		this.clientRunner.run((context) -> {
			putAndRead(context.getBean(Client.class));
			assertThat(context.getBean(KvStore.class).get("app/a", TIMEOUT)).isNotNull();
		});
	}

	@Test
	void jetcdDoesNotNeedAPort() {
		this.clientRunner.withPropertyValues("kv.server.listen.enabled=false")
			.run((context) -> putAndRead(context.getBean(Client.class)));
	}

	@Test
	void jetcdLogsInToTheEmbeddedServer() {
		this.clientRunner
			.withPropertyValues("kv.server.auth.bcrypt-cost=4", "kv.client.username=root", "kv.client.password=secret")
			.run((context) -> {
				try (Client admin = Client.builder()
					.endpoints("http://127.0.0.1:" + context.getBean(KvServer.class).port())
					.build()) {
					ByteSequence root = bytes("root");
					admin.getAuthClient().userAdd(root, bytes("secret")).get(30, TimeUnit.SECONDS);
					admin.getAuthClient().userGrantRole(root, root).get(30, TimeUnit.SECONDS);
					admin.getAuthClient().authEnable().get(30, TimeUnit.SECONDS);
				}
				putAndRead(context.getBean(Client.class));
				assertThat(context.getBean(KvClient.class).get("a")).isNotNull();
			});
	}

	@Test
	void interceptorsOfTheApplicationAreCalled() {
		List<String> seen = new CopyOnWriteArrayList<>();
		this.clientRunner.withBean(KvServerInterceptor.class, () -> new RecordingInterceptor(seen)).run((context) -> {
			putAndRead(context.getBean(Client.class));
			assertThat(seen).containsExactly("etcdserverpb.KV/Put", "etcdserverpb.KV/Range");
		});
	}

	@Test
	void jetcdWatchesAndKeepsLeasesAlive() {
		this.clientRunner.run((context) -> {
			Client client = context.getBean(Client.class);
			BlockingQueue<String> received = new LinkedBlockingQueue<>();
			client.getWatchClient()
				.watch(bytes("a"), (response) -> response.getEvents()
					.forEach((event) -> received.add(event.getKeyValue().getValue().toString(StandardCharsets.UTF_8))));
			long lease = client.getLeaseClient().grant(30).get(30, TimeUnit.SECONDS).getID();
			assertThat(client.getLeaseClient().keepAliveOnce(lease).get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(30);
			putAndRead(client);
			assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("a");
		});
	}

	@Test
	void jetcdCanBeUsedWhenBeansAreCreatedAndDestroyed() {
		AtomicReference<JetcdLockProvider> user = new AtomicReference<>();
		this.clientRunner
			.withConfiguration(
					AutoConfigurations.of(KvCoordinationAutoConfiguration.class, KvShedLockAutoConfiguration.class))
			.withUserConfiguration(Scheduling.class)
			.run((context) -> {
				user.set((JetcdLockProvider) context.getBean(LockProvider.class));
				assertThat(context.getBean(KvStore.class).get("app/lock", TIMEOUT)).isNotNull();
			});
		assertThat(requireNonNull(user.get()).unlocked).isTrue();
	}

	@Test
	void jetcdIsClosedWithTheContext() {
		this.clientRunner.run((context) -> {
			Client client = context.getBean(Client.class);
			putAndRead(client);
			KV kv = client.getKVClient();
			context.getSourceApplicationContext().close();
			assertThatExceptionOfType(ExecutionException.class)
				.isThrownBy(() -> kv.get(bytes("a")).get(30, TimeUnit.SECONDS));
		});
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, StandardCharsets.UTF_8);
	}

	private static void putAndRead(Client client) throws Exception {
		ByteSequence key = ByteSequence.from("a", StandardCharsets.UTF_8);
		client.getKVClient().put(key, key).get(30, TimeUnit.SECONDS);
		assertThat(client.getKVClient().get(key).get(30, TimeUnit.SECONDS).getKvs()).singleElement()
			.satisfies((pair) -> assertThat(pair.getValue()).isEqualTo(key));
	}

	/**
	 * Works as ShedLock's own provider for etcd: each lock is a key with a lease.
	 */
	static final class JetcdLockProvider implements LockProvider, InitializingBean, DisposableBean {

		private final KV kv;

		private final Lease lease;

		private boolean unlocked;

		JetcdLockProvider(Client client) {
			this.kv = client.getKVClient();
			this.lease = client.getLeaseClient();
		}

		@Override
		public Optional<SimpleLock> lock(LockConfiguration configuration) {
			ByteSequence key = bytes(configuration.getName());
			long id = this.lease.grant(configuration.getLockAtMostFor().toSeconds()).join().getID();
			boolean created = this.kv.txn()
				.If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
				.Then(Op.put(key, key, PutOption.builder().withLeaseId(id).build()))
				.commit()
				.join()
				.isSucceeded();
			return created ? Optional.of(() -> this.lease.revoke(id).join()) : Optional.empty();
		}

		private Optional<SimpleLock> lock() {
			return lock(new LockConfiguration(Instant.now(), "lock", Duration.ofMinutes(10), Duration.ZERO));
		}

		@Override
		public void afterPropertiesSet() {
			assertThat(lock()).isPresent();
		}

		@Override
		public void destroy() {
			assertThat(lock()).isEmpty();
			this.kv.delete(bytes("lock")).join();
			lock().orElseThrow().unlock();
			this.unlocked = true;
		}

	}

	/** As ShedLock's documentation shows it. */
	@Configuration(proxyBeanMethods = false)
	static class Scheduling {

		@Bean
		LockProvider lockProvider(Client client) {
			return new JetcdLockProvider(client);
		}

	}

	record RecordingInterceptor(List<String> methods) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.methods.add(call.getMethodDescriptor().getFullMethodName());
			return next.startCall(call, headers);
		}

	}

}
