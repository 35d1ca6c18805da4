package dev.kvserver.etcd.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.testing.Platform;
import io.netty.channel.unix.DomainSocketAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The server of the command, in this JVM. */
@Tag("integration")
class ServerProcessTests {

	@TempDir
	private Path directory;

	private FlagValues flags() throws FlagException {
		FlagValues flags = new FlagValues();
		flags.set(EtcdFlag.NAME, "m1");
		flags.set(EtcdFlag.DATA_DIR, this.directory.resolve("data").toString());
		flags.set(EtcdFlag.LISTEN_CLIENT_URLS, "http://127.0.0.1:0");
		flags.set(EtcdFlag.ADVERTISE_CLIENT_URLS, "http://127.0.0.1:2379");
		flags.set(EtcdFlag.LISTEN_PEER_URLS, "http://127.0.0.1:0");
		flags.set(EtcdFlag.LOG_OUTPUTS, this.directory.resolve("log").toString());
		LogOutputs.configure(flags);
		return flags;
	}

	@Test
	void serverLogsThatItIsReadyAndKeepsItsData() throws FlagException, FatalException, IOException {
		FlagValues flags = flags();
		flags.set(EtcdFlag.LISTEN_CLIENT_HTTP_URLS, "http://127.0.0.1:0");
		flags.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "http://127.0.0.1:12380");
		ServerProcess process = new ServerProcess(flags, Map.of());
		try (KvServer server = process.start()) {
			process.awaitReady(server);
			assertThat(server.port()).isPositive();
			assertThat(server.status().members().get(0).getPeerURLsList()).containsExactly("http://127.0.0.1:12380");
		}
		assertThat(this.directory.resolve("data").resolve("member").resolve("wal")).isEmptyDirectory();
		assertThat(Files.readAllLines(this.directory.resolve("log")))
			.filteredOn((line) -> line.contains("ready to serve client requests"))
			.hasSize(2);
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(server.health().up()).isTrue();
		}
		assertThat(Files.readString(this.directory.resolve("log"))).contains("server has already been initialized");
	}

	@Test
	void systemdIsNotifiedWhenTheServerIsReady() throws FlagException, FatalException, IOException {
		Platform.assumeEpoll();
		Path file = this.directory.resolve("notify");
		ByteBuffer notice = ByteBuffer.allocateDirect(64);
		io.netty.channel.unix.Socket systemd = io.netty.channel.unix.Socket.newSocketDomainDgram();
		try {
			systemd.bind(new DomainSocketAddress(file.toString()));
			ServerProcess process = new ServerProcess(flags(), Map.of("NOTIFY_SOCKET", file.toString()));
			try (KvServer server = process.start()) {
				process.awaitReady(server);
			}
			notice.limit(Math.max(0, systemd.read(notice, 0, notice.capacity())));
		}
		finally {
			systemd.close();
		}
		assertThat(StandardCharsets.US_ASCII.decode(notice).toString()).isEqualTo("READY=1");
	}

	@ParameterizedTest
	@CsvSource({ "127.0.0.1, , , /console/", "127.0.0.1, , true, /console/ (read-only)", "127.0.0.1, false, , ''",
			"0.0.0.0, , , ''", "0.0.0.0, true, , /console/ (read-only)", "0.0.0.0, true, false, /console/" })
	void consoleIsServedAndAnnounced(String host, @Nullable String enabled, @Nullable String readOnly, String end)
			throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		flags.set(EtcdFlag.LISTEN_CLIENT_URLS, "http://" + host + ":0");
		if (enabled != null) {
			flags.set(EtcdFlag.ENABLE_CONSOLE, enabled);
		}
		if (readOnly != null) {
			flags.set(EtcdFlag.CONSOLE_READ_ONLY, readOnly);
		}
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			HttpRequest root = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port())).build();
			assertThat(HttpClient.newHttpClient().send(root, BodyHandlers.discarding()).statusCode())
				.isEqualTo(end.isEmpty() ? 404 : 307);
			assertThat(Files.readAllLines(this.directory.resolve("log")))
				.filteredOn((line) -> line.contains("KV console at http://"))
				.hasSize(end.isEmpty() ? 0 : 1)
				.allSatisfy((line) -> assertThat(line).contains(":" + server.port() + end + '"'));
		}
	}

	@Test
	void startFailsIfThePortIsInUse() throws FlagException, FatalException {
		FlagValues flags = flags();
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			FlagValues second = flags();
			second.set(EtcdFlag.DATA_DIR, this.directory.resolve("second").toString());
			second.set(EtcdFlag.LISTEN_CLIENT_URLS, "http://127.0.0.1:" + server.port());
			assertThatExceptionOfType(FatalException.class)
				.isThrownBy(() -> new ServerProcess(second, Map.of()).start())
				.withMessage("discovery failed")
				.satisfies((ex) -> assertThat(ex.value()).contains(String.valueOf(server.port())));
		}
	}

	@Test
	void startWithoutTheDirectoryOfTheLogNamesItsFlag() throws Exception {
		FlagValues flags = flags();
		flags.set(EtcdFlag.WAL_DIR, this.directory.resolve("wal").toString());
		databaseWithAKey(flags);
		FlagValues without = flags();
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(without, Map.of()).start())
			.satisfies((ex) -> assertThat(ex.value()).containsSubsequence("--wal-dir", "mounted", "damaged"));
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
		}
	}

	@Test
	void failedRestoreIsReportedAsARestoreFailure() throws FlagException, IOException {
		FlagValues flags = flags();
		Path database = Files.createDirectories(this.directory.resolve("data/member/snap")).resolve("db");
		Files.writeString(database, "no database");
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.withMessage("restore failed");
	}

	@Test
	void peerPortIsOpenedBeforeDataIsStored() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			URI peers = URI.create("http:/" + server.peerAddresses().get(0));
			assertThat(HttpClient.newHttpClient()
				.send(HttpRequest.newBuilder(peers.resolve("/members")).build(), BodyHandlers.ofString())
				.body()).startsWith("[{\"id\":").contains("\"name\":\"m1\"");
			Path other = this.directory.resolve("other");
			flags.set(EtcdFlag.DATA_DIR, other.toString());
			flags.set(EtcdFlag.LISTEN_PEER_URLS, peers.toString());
			assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
				.withMessage("discovery failed");
			assertThat(other).doesNotExist();
		}
	}

	@Test
	void moreLearnersCanBeAllowed() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		flags.set(EtcdFlag.MAX_LEARNERS, "2");
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			for (int i = 0; i < 2; i++) {
				assertThat(addLearner(server, "http://a:" + (i + 1))).contains("\"isLearner\":true");
			}
			// With the same URLs alone, it would have the same id within a second.
			assertThat(addLearner(server, "http://a:1\",\"http://b:1"))
				.contains("etcdserver: Peer URLs already exists");
			assertThat(addLearner(server, "http://a:3")).contains("etcdserver: too many learner members in cluster");
		}
	}

	private static String addLearner(KvServer server, String url) throws IOException, InterruptedException {
		return post(server, "cluster/member/add", "{\"peerURLs\":[\"" + url + "\"],\"isLearner\":true}");
	}

	@Test
	void peerPortUsesTlsForHttpsUrls() throws FlagException, FatalException, IOException {
		FlagValues flags = flags();
		flags.set(EtcdFlag.LISTEN_PEER_URLS, "https://127.0.0.1:0");
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.satisfies((ex) -> assertThat(ex.value())
				.isEqualTo("cannot listen on TLS for 127.0.0.1:0: KeyFile and CertFile are not presented"));
		flags.set(EtcdFlag.PEER_AUTO_TLS, "true");
		try (KvServer server = new ServerProcess(flags, Map.of()).start(); Socket socket = new Socket()) {
			socket.connect(server.peerAddresses().get(0));
			socket.getOutputStream().write("GET /members HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
			socket.getInputStream().readAllBytes();
			assertThat(Files.readString(this.directory.resolve("log")))
				.contains("rejected connection on peer endpoint");
		}
		assertThat(this.directory.resolve("data").resolve("fixtures").resolve("peer").resolve("cert.pem")).exists();
	}

	@Test
	void autoTlsDoesNotIgnoreClientCertAuth() throws Exception {
		FlagValues flags = flags();
		flags.set(EtcdFlag.LISTEN_PEER_URLS, "https://127.0.0.1:0");
		flags.set(EtcdFlag.PEER_AUTO_TLS, "true");
		flags.set(EtcdFlag.PEER_CLIENT_CERT_AUTH, "true");
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start());
	}

	@Test
	void reasonForInvalidTokenOptionsIsLogged() throws Exception {
		FlagValues flags = flags();
		flags.set(EtcdFlag.AUTH_TOKEN, "jwt,sign-method=ES256");
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start());
		assertThat(this.directory.resolve("log")).content().contains("auth.token pub-key");
	}

	@Test
	void dataOfEtcdIsImported() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		flags.set(EtcdFlag.DATA_DIR, this.directory.resolve("other").toString());
		Path member = Files.createDirectories(this.directory.resolve("other").resolve("member").resolve("snap"));
		Files.write(member.resolve("db"), database);
		for (int start = 0; start < 2; start++) {
			try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
				assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
			}
		}
		assertThat(this.directory.resolve("other").resolve("member-of-etcd").resolve("snap").resolve("db"))
			.hasBinaryContent(database);
		// As operators do to start with an empty member.
		MoreFiles.deleteRecursively(this.directory.resolve("other").resolve("member"),
				RecursiveDeleteOption.ALLOW_INSECURE);
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).doesNotContain("value");
		}
	}

	@Test
	void dataThatHasReturnedToEtcdIsImportedAgain()
			throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path other = this.directory.resolve("other");
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		Files.write(Files.createDirectories(other.resolve("member").resolve("snap")).resolve("db"), database);
		for (int i = 0; i < 2; i++) {
			try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
				assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
			}
			MoreFiles.deleteRecursively(other.resolve("member"), RecursiveDeleteOption.ALLOW_INSECURE);
			Files.move(other.resolve("member-of-etcd"), other.resolve("member"));
		}
	}

	@Test
	void filesOfEarlierImportsAreKept() throws Exception {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path data = this.directory.resolve("data");
		for (int i = 0; i < 3; i++) {
			MoreFiles.deleteRecursively(data.resolve("member"), RecursiveDeleteOption.ALLOW_INSECURE);
			Files.write(Files.createDirectories(data.resolve("member").resolve("snap")).resolve("db"), database);
			try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
				assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
			}
		}
		for (String kept : new String[] { "member-of-etcd", "member-of-etcd.1", "member-of-etcd.2" }) {
			assertThat(data.resolve(kept).resolve("snap").resolve("db")).hasBinaryContent(database);
		}
	}

	@Test
	void interruptedImportIsNotReplacedByOtherData() throws Exception {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path other = this.directory.resolve("other");
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		Files.write(Files.createDirectories(other.resolve("member-of-etcd").resolve("snap")).resolve("db"), database);
		Files.write(Files.createDirectories(other.resolve("member").resolve("snap")).resolve("db"), database);
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.satisfies((ex) -> assertThat(ex.value()).contains("Move either it or"));
	}

	@Test
	void failedImportLeavesTheDataToEtcd() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		database[database.length - 1]++;
		Path other = this.directory.resolve("other");
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		Files.write(Files.createDirectories(other.resolve("member").resolve("snap")).resolve("db"), database);
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.satisfies((ex) -> assertThat(ex.value()).contains("is damaged"));
		assertThat(other.resolve("member").resolve("snap").resolve("db")).hasBinaryContent(database);
		assertThat(other).isDirectoryNotContaining("glob:**/member-of-etcd");
	}

	@Test
	void dataIsGivenBackIfThePortIsInUse() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			Path other = importAndFail(database, "http://127.0.0.1:" + server.port());
			assertThat(other.resolve("member").resolve("snap").resolve("db")).hasBinaryContent(database);
			assertThat(other).isDirectoryNotContaining("glob:**/member-of-etcd");
		}
	}

	/**
	 * Clients may have written through the first address before the second one failed.
	 */
	@Test
	void importedDataIsKeptIfAnAddressWasOpen()
			throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			Path other = importAndFail(database, "http://127.0.0.1:0,http://127.0.0.1:" + server.port());
			assertThat(other.resolve("member").resolve("meta")).exists();
			assertThat(other.resolve("member-of-etcd").resolve("snap").resolve("db")).hasBinaryContent(database);
		}
	}

	/**
	 * Starts on the data of an etcd with URLs that are in use, and returns the directory.
	 */
	private Path importAndFail(byte[] database, String urls) throws FlagException, IOException {
		Path other = this.directory.resolve("other");
		FlagValues flags = flags();
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		flags.set(EtcdFlag.LISTEN_CLIENT_URLS, urls);
		Files.write(Files.createDirectories(other.resolve("member").resolve("snap")).resolve("db"), database);
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start());
		return other;
	}

	@Test
	void onlyOneProcessImportsTheData() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path other = this.directory.resolve("other");
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		Path copy = Files.createDirectories(other.resolve("member")).resolve("copy");
		Files.createFile(copy);
		Files.write(Files.createDirectories(other.resolve("member-of-etcd").resolve("snap")).resolve("db"), database);
		EtcdImport first = EtcdImport.begin(EtcdDirectories.of(flags));
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.withMessage("another process imports the data of etcd");
		assertThat(copy).exists();
		first.giveBack();
		assertThat(other.resolve("member").resolve("snap").resolve("db")).hasBinaryContent(database);
	}

	/** It starts with an empty store beside the data of this server. */
	@Test
	void trialOfAnEtcdDoesNotReplaceTheData() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path trial = Files.createDirectories(this.directory.resolve("data").resolve("member").resolve("snap"));
		Files.write(trial.resolve("db"), database);
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.withMessage("the directory has data of this server and of an etcd");
		MoreFiles.deleteRecursively(trial, RecursiveDeleteOption.ALLOW_INSECURE);
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
		}
	}

	@Test
	void memberOfAClusterIsOnlyTakenOverIfForced()
			throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database;
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			post(server, "kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
			assertThat(post(server, "cluster/member/add", "{\"peerURLs\":[\"http://127.0.0.1:1\"]}"))
				.contains("member");
			database = blobs(post(server, "maintenance/snapshot", "{}"));
		}
		Path other = this.directory.resolve("other");
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		Files.write(Files.createDirectories(other.resolve("member").resolve("snap")).resolve("db"), database);
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> new ServerProcess(flags, Map.of()).start())
			.withMessage("the data belongs to a member of an etcd cluster");
		flags.set(EtcdFlag.FORCE_NEW_CLUSTER, "true");
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
		}
	}

	@Test
	void interruptedImportIsRepeated() throws FlagException, FatalException, IOException, InterruptedException {
		FlagValues flags = flags();
		byte[] database = databaseWithAKey(flags);
		Path other = this.directory.resolve("other");
		Path log = Files.createDirectories(this.directory.resolve("wal"));
		flags.set(EtcdFlag.DATA_DIR, other.toString());
		flags.set(EtcdFlag.WAL_DIR, log.toString());
		Files.write(Files.createDirectories(other.resolve("member-of-etcd").resolve("snap")).resolve("db"), database);
		Files.createFile(Files.createDirectories(other.resolve("member")).resolve("restore"));
		Files.createFile(log.resolve("0000000000000000-0000000000000000.wal"));
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			assertThat(post(server, "kv/range", "{\"key\":\"YQ==\"}")).contains("\"value\":\"Yg==\"");
		}
	}

	private static byte[] databaseWithAKey(FlagValues flags)
			throws FlagException, FatalException, IOException, InterruptedException {
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			post(server, "kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
			return blobs(post(server, "maintenance/snapshot", "{}"));
		}
	}

	private static String post(KvServer server, String method, String json) throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + server.port() + "/v3/" + method);
		HttpRequest request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(json)).build();
		return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
	}

	/** Extracts the snapshot from the stream of the gateway. */
	private static byte[] blobs(String stream) {
		ByteArrayOutputStream file = new ByteArrayOutputStream();
		Matcher blob = Pattern.compile("\"blob\":\"([^\"]+)\"").matcher(stream);
		while (blob.find()) {
			file.writeBytes(Base64.getDecoder().decode(blob.group(1)));
		}
		return file.toByteArray();
	}

}
