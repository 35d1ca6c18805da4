package dev.kvserver.conformance.v2;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.v2.internal.KvV2Api;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The same requests on an etcd with {@code --enable-v2} and on this server. */
@Tag("v2")
class V2DifferentialTests {

	private static final List<String> WATCHES = List.of("/?recursive=true", "/a?", "/a?recursive=true", "/a/b?",
			"/a/b/a?", "/_h?recursive=true", "/b/_h?");

	@AutoClose
	private final EtcdProcess process = EtcdProcess.startFast(EtcdBinary.withV2(), "--enable-v2");

	@AutoClose
	private final KvServer server = LocalServer.start(KvServerOptions.builder());

	@AutoClose
	private final KvV2Api api = KvV2Api.start(this.server, KvV2Api.DEFAULT_PREFIX);

	private final V2Side etcd = new V2Side(this.process.port());

	private final V2Side ours;

	V2DifferentialTests() throws IOException {
		this.server.stopListening();
		ServerInternals.of(this.server).setHttpModules(new HttpModules(null, List.of(this.api)));
		this.server.listen();
		this.ours = new V2Side(this.server.port());
	}

	@Test
	void writtenRequests() throws IOException {
		SoftAssertions all = new SoftAssertions();
		for (String line : Files.readAllLines(Path.of("src/test/resources/v2/requests.txt"))) {
			all.assertThat(this.ours.send(line)).as(line).isEqualTo(this.etcd.send(line));
		}
		all.assertAll();
	}

	@ParameterizedTest
	@ValueSource(strings = { "/d/e/f", "/d/e", "/d" })
	void expiry(String path) throws IOException {
		List<Watch> watches = watch(List.of("/?recursive=true", path + "?", "/d/e/f?"));
		compare("PUT keys/d/e/f value=x");
		compare("PUT keys" + path + " ttl=3&refresh=true&prevExist=true");
		for (Watch watch : watches) {
			compare(watch, "expire");
		}
		compare("GET keys?recursive=true");
	}

	@RepeatedTest(3)
	void randomRequests() throws IOException {
		long seed = Long.getLong("kv.seed", ThreadLocalRandom.current().nextLong());
		Dice random = new Dice(seed);
		List<Watch> watches = watch(WATCHES);
		try {
			for (int round = 0; round < Integer.getInteger("kv.rounds", 8); round++) {
				int first = this.etcd.changes() + 1;
				for (int i = 0; i < 200; i++) {
					compare(request(random));
				}
				compare("GET keys?recursive=true&sorted=true");
				compareEvents(watches, first);
			}
		}
		catch (AssertionError ex) {
			throw new AssertionError("With -Dkv.seed=" + seed + ": " + ex.getMessage(), ex);
		}
	}

	/** Gives each watch a last change, and reads the history as well. */
	private void compareEvents(List<Watch> watches, int first) throws IOException {
		for (Watch watch : watches) {
			String path = watch.target().replaceFirst("\\?.*", "").replaceFirst("/$", "/a");
			String last = "end" + this.etcd.changes() + "x";
			compare("DELETE keys/" + path.split("/", -1)[1] + "?recursive=true");
			compare("PUT keys" + path + " value=" + last);
			compare(watch, last);
		}
		for (int change = first; change <= this.etcd.changes(); change++) {
			compare("GET keys?wait=true&recursive=true&waitIndex=#" + change);
		}
	}

	private String request(Dice random) {
		String method = random.pick(
				List.of("GET", "GET", "HEAD", "PUT", "PUT", "PUT", "PUT", "PUT", "POST", "DELETE", "DELETE", "DELETE"));
		StringBuilder line = new StringBuilder(method + " keys");
		for (int depth = (random.below(30) == 0) ? 0 : 1 + random.below(3); depth > 0; depth--) {
			line.append(random.pick(List.of("/a", "/a", "/a", "/b", "/b", "/_h", "/a-", "/a0")));
		}
		line.append(random.pick(List.of("", "", "/")))
			.append((method.startsWith("P") && random.chance(50)) ? " " : "?");
		line.append(random.pick(List.of("value=x", "value=x", "value=y", "value=", "ttl=5000&refresh=true")));
		for (String flag : List.of("dir", "recursive", "sorted", "quorum", "prevExist", "noValueOnSuccess")) {
			line.append((random.below(3) == 0) ? "&" + flag + "=" + (random.below(3) != 0) : "");
		}
		line.append(random.pick(List.of("", "", "", "&ttl=1000", "&ttl=2000", "&ttl=")));
		line.append((random.below(5) == 0) ? "&prevValue=x" : "");
		line.append((random.below(8) == 0) ? "&prevIndex=#" + Math.max(0, this.etcd.changes() - random.below(3)) : "");
		return line.toString();
	}

	private void compare(String line) throws IOException {
		assertThat(this.ours.send(line)).as(line).isEqualTo(this.etcd.send(line));
	}

	/** etcd sends some deletions twice. */
	private void compare(Watch watch, String last) throws IOException {
		assertThat(this.ours.changesUntil(watch.ours(), last)).as(watch.target())
			.containsExactlyElementsOf(new LinkedHashSet<>(this.etcd.changesUntil(watch.etcd(), last)));
	}

	private List<Watch> watch(List<String> targets) throws IOException {
		List<Watch> watches = new ArrayList<>();
		for (String target : targets) {
			watches.add(new Watch(target, this.etcd.watch(target), this.ours.watch(target)));
		}
		return watches;
	}

	private record Watch(String target, BufferedReader etcd, BufferedReader ours) {
	}

}
