package dev.kvserver.spring.boot.internal.coordination;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.data.KvMetadataStore;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.context.IntegrationContextUtils;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.metadata.MetadataStore;
import org.springframework.integration.metadata.MetadataStoreListener;
import org.springframework.integration.metadata.SimpleMetadataStore;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Spring Integration's metadata store. */
class KvMetadataStoreTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvIntegrationAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone");

	@Test
	void threeInstancesAcceptEachFileOnce(@TempDir Path directory) throws Exception {
		List<File> files = new ArrayList<>();
		for (int i = 0; i < 30; i++) {
			files.add(Files.createFile(directory.resolve("order-" + i)).toFile());
		}
		this.runner.run((context) -> {
			KvStore store = context.getBean(KvClient.class).store();
			try (KvClient second = KvClient.builder(store).build(); KvClient third = KvClient.builder(store).build()) {
				List<KvMetadataStore> instances = List.of(context.getBean(KvMetadataStore.class),
						new KvMetadataStore(second, "metadata/", null), new KvMetadataStore(third, "metadata/", null));
				assertThat(poll(instances, directory)).containsExactlyInAnyOrderElementsOf(files);
				assertThat(poll(instances, directory)).isEmpty();
				for (File changed : files.subList(0, 10)) {
					Files.setLastModifiedTime(changed.toPath(), FileTime.fromMillis(1_000));
				}
				assertThat(poll(instances, directory)).containsExactlyInAnyOrderElementsOf(files.subList(0, 10));
			}
		});
	}

	/** Returns the files that the instances accept, all at the same time. */
	private static List<File> poll(List<KvMetadataStore> instances, Path directory) {
		List<CompletableFuture<List<File>>> polls = instances.stream()
			.map((store) -> new FileSystemPersistentAcceptOnceFileListFilter(store, "files/"))
			.map((filter) -> CompletableFuture.supplyAsync(
					() -> filter.filterFiles(requireNonNull(directory.toFile().listFiles())),
					(task) -> new Thread(task).start()))
			.toList();
		return polls.stream().flatMap((poll) -> poll.join().stream()).toList();
	}

	@Test
	void listenersReceiveEachChangeOfTheStoreThatSpringIntegrationFinds() {
		this.runner.run((context) -> {
			KvMetadataStore store = (KvMetadataStore) requireNonNull(IntegrationContextUtils.getMetadataStore(context));
			Changes changes = new Changes();
			Changes removed = new Changes();
			store.put("old", "0");
			Stream.of(changes, changes, removed).forEach(store::addListener);
			store.removeListener(removed);
			assertThat(store.putIfAbsent("a", "1")).isNull();
			assertThat(store.putIfAbsent("a", "2")).isEqualTo("1");
			assertThat(store.replace("a", "2", "3")).isFalse();
			assertThat(store.replace("missing", "", "3")).isFalse();
			assertThat(store.replace("a", "1", "4")).isTrue();
			context.getBean(KvClient.class).put("metadata/a", "5");
			assertThat(store.get("a")).isEqualTo("5");
			assertThat(store.remove("a")).isEqualTo("5");
			assertThat(store.remove("a")).isNull();
			await().until(() -> changes.received.size() >= 4);
			assertThat(changes.received).containsExactly("add a=1", "update a=4", "update a=5", "remove a=5");
			assertThat(removed.received).isEmpty();
		});
	}

	@Test
	void onlyRemovalsBringTheirPreviousValue() {
		this.runner.run((context) -> {
			KvStore server = context.getBean(KvClient.class).store();
			List<Event> events = new CopyOnWriteArrayList<>();
			KvStore observed = new ForwardingKvStore() {

				@Override
				protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
						Function<KvStore, CompletableFuture<T>> send) {
					return send.apply(server);
				}

				@Override
				public Watch watch(WatchCreateRequest request, WatchListener listener) {
					return server.watch(request, (response) -> events.addAll(response.getEventsList()));
				}

			};
			try (KvClient client = KvClient.builder(observed).build()) {
				KvMetadataStore store = new KvMetadataStore(client, "metadata/", null);
				store.addListener(new Changes());
				store.put("a", "1");
				store.put("a", "2");
				store.remove("a");
				await().until(() -> events.size() == 3);
				assertThat(events).map(Event::hasPrevKv).containsExactly(false, false, true);
			}
		});
	}

	@Test
	void eachWriteSetsTheTimeToLive() {
		this.runner.withPropertyValues("kv.metadata.prefix=seen/", "kv.metadata.time-to-live=1h").run((context) -> {
			KvMetadataStore store = context.getBean(KvMetadataStore.class);
			KvClient client = context.getBean(KvClient.class);
			client.put("seen/c", "0");
			store.put("a", "1");
			store.putIfAbsent("b", "1");
			store.replace("c", "0", "1");
			assertThat(KvValues.of(client, "seen/", KvCodec.text()).list()).hasSize(3)
				.allMatch((entry) -> entry.expiresAt() != null);
			long lease = requireNonNull(client.get("seen/b")).lease();
			client.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
			assertThat(store.putIfAbsent("b", "2")).isNull();
		});
		this.runner.withPropertyValues("kv.metadata.time-to-live=0")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("kv.metadata.time-to-live"));
	}

	@Test
	void storeOfTheApplicationIsKept() {
		this.runner.withBean("own", SimpleMetadataStore.class, SimpleMetadataStore::new)
			.run((context) -> assertThat(context).hasSingleBean(MetadataStore.class).doesNotHaveBean("metadataStore"));
	}

	/** Fails after each addition. */
	private static final class Changes implements MetadataStoreListener {

		private final List<String> received = new CopyOnWriteArrayList<>();

		@Override
		public void onAdd(String key, String value) {
			this.received.add("add " + key + "=" + value);
			throw new IllegalStateException("failure of a listener");
		}

		@Override
		public void onRemove(String key, String oldValue) {
			this.received.add("remove " + key + "=" + oldValue);
		}

		@Override
		public void onUpdate(String key, String newValue) {
			this.received.add("update " + key + "=" + newValue);
		}

	}

}
