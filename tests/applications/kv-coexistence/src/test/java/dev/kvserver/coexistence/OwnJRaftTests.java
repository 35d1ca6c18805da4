package dev.kvserver.coexistence;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Filter;
import java.util.logging.Logger;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.ByteString;
import com.lmax.disruptor.dsl.Disruptor;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** An application runs its own Raft node, and then starts a cluster of three servers. */
@Tag("integration")
class OwnJRaftTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final Logger PROTOBUF = Logger.getLogger("com.google.protobuf.GeneratedMessage");

	private static final List<String> warnings = new CopyOnWriteArrayList<>();

	/** The filter of the application, which collects the messages. */
	private static final Filter FILTER = (entry) -> {
		warnings.add(entry.getMessage());
		return false;
	};

	private static final List<KvServer> servers = new ArrayList<>();

	@SuppressWarnings("NullAway.Init")
	private static OwnNode own;

	@BeforeAll
	static void start(@TempDir Path directory) throws IOException {
		System.setProperty("jraft.byte_buf.size", "4321");
		PROTOBUF.setFilter(FILTER);
		own = new OwnNode(directory);
		String network = Ports.reserveNetwork();
		Map<String, List<String>> members = new TreeMap<>();
		for (int i = 1; i <= 3; i++) {
			members.put("m" + i, List.of("http://" + network + i + ":2380"));
		}
		members.keySet().forEach((name) -> servers.add(startMember(name, members, directory)));
		await().until(() -> servers.stream().allMatch((each) -> ServerInternals.of(each).hasJoined()));
	}

	private static KvServer startMember(String name, Map<String, List<String>> members, Path directory) {
		List<String> urls = members.getOrDefault(name, List.of());
		URI url = URI.create(urls.get(0));
		KvServer server = KvServer.open(KvServerOptions.builder()
			.name(name)
			.dataDirectory(directory.resolve(name))
			.port(port(url.getHost(), 0))
			.cluster(ClusterOptions.builder()
				.peerUrls(urls)
				.token("test")
				.port(port(url.getHost(), url.getPort()))
				.peers(PeerOptions.builder(members).build())
				.build())
			.build());
		server.listen();
		return server;
	}

	private static PortOptions port(String host, int port) {
		return PortOptions.builder().addresses(List.of(new InetSocketAddress(host, port))).build();
	}

	@AfterAll
	static void stop() throws InterruptedException {
		servers.forEach(KvServer::close);
		own.stop();
	}

	@Test
	void clusterReplicatesWrites() {
		servers.get(0).store().put(PutRequest.newBuilder().setKey(KEY).build()).join();
		for (KvServer server : servers) {
			assertThat(server.store().range(RangeRequest.newBuilder().setKey(KEY).build()).join().getCount()).isOne();
		}
	}

	@Test
	void nodeOfTheApplicationRunsOnDisruptor4AndItsOwnTransport() {
		assertThat(Disruptor.class.getProtectionDomain().getCodeSource().getLocation().getPath())
			.contains("disruptor-4.");
		assertThat(own.write().isOk()).isTrue();
		assertThat(own.requestMembers()).hasSize(1);
		assertThat(NodeManager.getInstance().getAllNodes()).hasSize(1);
	}

	@Test
	void systemPropertiesOnlyAffectTheNodeOfTheApplication() throws ReflectiveOperationException {
		assertThat(Utils.RAFT_DATA_BUF_SIZE).isEqualTo(4321);
		assertThat(Class.forName("dev.kvserver.shaded.jraft.util.Utils").getField("RAFT_DATA_BUF_SIZE").getInt(null))
			.isEqualTo(1024);
	}

	@Test
	void threadsHaveOtherNames() {
		assertThat(Thread.getAllStackTraces().keySet()).extracting(Thread::getName)
			.filteredOn((name) -> name.contains("FSMCaller"))
			.containsExactlyInAnyOrder("JRaft-FSMCaller-Disruptor-0", "kv-jraft-FSMCaller-Disruptor-0",
					"kv-jraft-FSMCaller-Disruptor-0", "kv-jraft-FSMCaller-Disruptor-0");
	}

	/** The compiler's warnings about these types cannot be suppressed. */
	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGUSR2")
	void signalHandlerOfTheApplicationRemains() throws ReflectiveOperationException {
		Class<?> signals = Class.forName("sun.misc.Signal");
		Class<?> handlers = Class.forName("sun.misc.SignalHandler");
		Method handle = signals.getMethod("handle", signals, handlers);
		Object signal = signals.getConstructor(String.class).newInstance("USR2");
		Object present = handle.invoke(null, signal, handlers.getField("SIG_IGN").get(null));
		handle.invoke(null, signal, present);
		assertThat(String.valueOf(present)).startsWith("com.alipay.sofa.jraft.");
	}

	@Test
	void protobufOnlyWarnsAboutTheMessagesOfTheApplication() {
		assertThat(warnings).isNotEmpty().allMatch((warning) -> warning.contains("com.alipay.sofa.jraft."));
		assertThat(PROTOBUF.getFilter()).isSameAs(FILTER);
	}

}
