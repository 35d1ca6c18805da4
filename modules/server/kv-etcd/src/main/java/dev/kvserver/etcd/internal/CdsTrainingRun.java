package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.etcd.internal.log.ProcessLog;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import org.slf4j.LoggerFactory;

/**
 * Starts a single server and a cluster, sends some requests, changes the leader and
 * exits, so that the JVM can create a CDS archive of the classes that were loaded.
 * {@code etcd prepare} runs it.
 */
public final class CdsTrainingRun {

	private static final String URL = "http://127.0.0.1:0";

	private static final long MAX_SECONDS = 180;

	/** In the gateway's JSON; keys and values are Base64. */
	private static final List<String> REQUESTS = List.of("kv/put {\"key\":\"YQ==\",\"value\":\"YQ==\"}",
			"kv/range {\"key\":\"YQ==\"}", "kv/deleterange {\"key\":\"YQ==\"}");

	private CdsTrainingRun() {
	}

	/**
	 * Runs the training. Exits explicitly, since the threads of the server would keep the
	 * JVM running. The exit code is 1 if the server cannot start or does not respond in
	 * time.
	 * @param arguments a directory for the data, which must be empty
	 */
	public static void main(String[] arguments) {
		ProcessLog.install();
		int code = 1;
		try {
			FutureTask<?> training = new FutureTask<>(() -> {
				train(Path.of(arguments[0]));
				return true;
			});
			new Thread(training, "training").start();
			training.get(MAX_SECONDS, TimeUnit.SECONDS);
			code = 0;
		}
		catch (Exception ex) {
			LoggerFactory.getLogger(CdsTrainingRun.class).error("The training has failed", ex);
		}
		System.exit(code);
	}

	private static void train(Path directory) throws Exception {
		start("alone", directory, "alone=" + URL, URL);
		List<String> urls = freeUrls();
		String members = "first=" + urls.get(0) + ",second=" + urls.get(1);
		List<Callable<KvServer>> starts = List.of(() -> start("first", directory, members, urls.get(0)),
				() -> start("second", directory, members, urls.get(1)));
		// Start the members concurrently, since each waits for the other.
		List<Future<KvServer>> started = Executors.newFixedThreadPool(starts.size()).invokeAll(starts);
		changeLeader(started.get(0).get(), started.get(1).get());
	}

	private static void changeLeader(KvServer first, KvServer second) throws IOException {
		boolean firstLeads = first.status().leaderId() == first.status().memberId();
		String target = Long.toUnsignedString((firstLeads ? second : first).status().memberId());
		post((firstLeads ? first : second).port(), "maintenance/transfer-leadership",
				"{\"targetID\":\"" + target + "\"}");
	}

	private static List<String> freeUrls() throws IOException {
		try (ServerSocket first = new ServerSocket(0); ServerSocket second = new ServerSocket(0)) {
			return List.of("https://localhost:" + first.getLocalPort(), "https://localhost:" + second.getLocalPort());
		}
	}

	private static KvServer start(String name, Path directory, String members, String peerUrl)
			throws UsageException, FlagException, FatalException, IOException {
		ServerProcess process = new ServerProcess(flags(name, directory, members, peerUrl), Map.of());
		KvServer server = process.start();
		process.awaitReady(server);
		for (String request : REQUESTS) {
			int space = request.indexOf(' ');
			post(server.port(), request.substring(0, space), request.substring(space + 1));
		}
		actLikeKubernetes(server.port(), name.equals("alone") ? 2_000 : 100, name);
		return server;
	}

	/** Reads and conditionally updates watched keys. */
	private static void actLikeKubernetes(int port, int rounds, String prefix) {
		try (GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + port)).build();
				KvClient client = KvClient.builder(store).build();
				KvMirror cache = KvMirror.open(client, prefix)) {
			cache.started().join();
			store.leaseKeepAlive(store.leaseGrant(Requests.leaseGrant(Duration.ofMinutes(1))).join().getID()).join();
			ByteString value = ByteString.copyFrom(new byte[3_000]);
			for (int i = 0; i < rounds; i++) {
				String key = prefix + i % 100;
				client.compareAndSet(key, client.put(key, value), value);
				client.get(key);
			}
			client.getAll(prefix);
			client.deleteAll(prefix);
			MaintenanceGrpc.newBlockingStub(store.channel()).status(StatusRequest.getDefaultInstance());
		}
	}

	private static FlagValues flags(String name, Path directory, String members, String peerUrl)
			throws UsageException, FlagException {
		FlagValues flags = CommandArguments
			.parse(List.of("--name=" + name, "--data-dir=" + directory.resolve(name), "--initial-cluster=" + members,
					"--initial-advertise-peer-urls=" + peerUrl, "--listen-peer-urls=" + peerUrl, "--peer-auto-tls",
					"--unsafe-no-fsync", "--listen-client-urls=" + URL, "--advertise-client-urls=" + URL), Map.of())
			.values();
		LogOutputs.configure(flags);
		FlagChecks.check(flags, false);
		return flags;
	}

	private static void post(int port, String method, String json) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			String request = "POST /v3/" + method + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
					+ "Content-Length: " + json.length() + "\r\n\r\n" + json;
			socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
			InputStream response = socket.getInputStream();
			String text = new String(response.readAllBytes(), StandardCharsets.UTF_8);
			if (!text.startsWith("HTTP/1.1 200")) {
				throw new IOException("The server responded: " + text);
			}
		}
	}

}
