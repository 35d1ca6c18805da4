package dev.kvserver.server.internal.shared.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class MemoryPlanTests {

	private static final long MEGABYTE = 1 << 20;

	private static final List<String> URLS = List.of("http://127.0.0.1:2380");

	/** A key of 64 bytes with two older revisions. */
	private static final long KEY_BYTES = 264;

	@Test
	void sharesFitIntoTheMemoryAndNeverShrinkWhenItGrows() {
		for (KvServerOptions.Builder kind : List.of(KvServerOptions.builder(), member(false), member(true))) {
			MemoryPlan smaller = plan(kind, MemoryPlan.SMALL_BYTES);
			for (long bytes = MemoryPlan.SMALL_BYTES; bytes < 1L << 40; bytes += bytes / 20) {
				MemoryPlan plan = plan(kind, bytes);
				assertThat(Stream.of(MemoryShare.values()).mapToLong(plan::bytes).sum()).isEqualTo(bytes);
				for (MemoryShare share : MemoryShare.values()) {
					assertThat(plan.bytes(share)).as("%s of %d", share, bytes)
						.isNotNegative()
						.isGreaterThanOrEqualTo(smaller.bytes(share));
				}
				assertThat(plan.bytes(MemoryShare.DATA)).isGreaterThan(2 * MEGABYTE);
				smaller = plan;
			}
		}
	}

	@Test
	void limitsThatThePartsDeriveStayWithinTheirShares() {
		for (long bytes = MemoryPlan.SMALL_BYTES; bytes < 1L << 40; bytes += bytes / 3) {
			MemoryPlan plan = plan(member(true), bytes);
			WatchOptions watches = WatchOptions.of(plan, 1536 * 1024, 0);
			assertThat(watches.maxQueueBytes() + watches.maxHistoryBytes() + 2L * watches.maxChunkBytes())
				.isLessThanOrEqualTo(plan.bytes(MemoryShare.EVENTS));
			assertThat(watches.maxWatchersBytes()).isLessThan(plan.bytes(MemoryShare.OPEN));
			Http2Memory clients = Http2Memory.ofClients(plan, new MemoryBudget(plan.bytes(MemoryShare.RESPONSES)));
			long reserve = Stream.of(clients, Http2Memory.ofPeers(plan))
				.mapToLong((port) -> port.budget().maxBytes() / 4 + port.unauthenticatedRequests().maxBytes())
				.sum();
			assertThat(reserve).isLessThanOrEqualTo(plan.bytes(MemoryShare.RESERVE));
			assertThat(LogLimits.DEFAULTS.within(plan).maxQueueBytes())
				.isGreaterThan(clients.requests().maxBytes() + clients.unauthenticatedRequests().maxBytes());
		}
	}

	@Test
	void forwardedWritesLeaveMemoryForTheirEntries() {
		Http2Memory peers = Http2Memory.ofPeers(plan(member(true), MemoryPlan.SMALL_BYTES));
		peers.requests().take(peers.requests().maxBytes());
		assertThat(peers.messages().tryTake(peers.messages().maxBytes())).isTrue();
	}

	@Test
	void memoryAboveTheHeapIsRefused() {
		followAdvice(KvServerOptions.builder().memoryBytes(MemoryPlan.heapBytes()), "increase the heap (-Xmx)");
		followAdvice(KvServerOptions.builder().memoryBytes(Long.MAX_VALUE), "increase the heap (-Xmx)");
	}

	@Test
	void tooLittleMemoryIsRefused() {
		followAdvice(KvServerOptions.builder().memoryBytes(512), "do not fit into 0MB (512 bytes)");
	}

	@Test
	void singleLimitsThatDoNotFitAreRefused() {
		followAdvice(limited(PortOptions.builder().maxRequestBytes(10 << 20).build()), "or lower maxRequestBytes");
		followAdvice(limited(PortOptions.builder().maxBufferedBytes(40 << 20).build()), "or lower maxBufferedBytes");
		KvServerOptions unlimited = limited(PortOptions.builder().maxBufferedBytes(Long.MAX_VALUE).build()).build();
		assertThatIllegalArgumentException().isThrownBy(() -> KvServer.open(unlimited))
			.withMessageEndingWith("Lower maxBufferedBytes");
	}

	@Test
	void guideShowsThePlan() throws IOException {
		long heap = 1_024 * MEGABYTE;
		List<MemoryPlan> plans = List.of(plan(KvServerOptions.builder(), MemoryPlan.inApplication(128 * MEGABYTE)),
				plan(KvServerOptions.builder(), MemoryPlan.inApplication(heap)),
				plan(member(true), MemoryPlan.inApplication(heap)), plan(member(false), MemoryPlan.inOwnProcess(heap)));
		assertThat(page("reference/limits.md")).contains(Stream.of(MemoryShare.values())
			.map((share) -> row("`" + share.name().toLowerCase(Locale.ROOT).replace('_', '-') + "`",
					plans.stream()
						.map((plan) -> String.format(Locale.ROOT, "%.1f", plan.bytes(share) / (double) MEGABYTE))))
			.toList());
	}

	@Test
	void guideShowsHowManyKeysFit() throws IOException {
		List<String> rows = new ArrayList<>();
		for (long megabytes = 128; megabytes <= 8_192; megabytes *= 2) {
			long heap = megabytes * MEGABYTE;
			Stream<MemoryPlan> plans = Stream.of(plan(KvServerOptions.builder(), MemoryPlan.inApplication(heap)),
					plan(member(true), MemoryPlan.inApplication(heap)),
					plan(member(false), MemoryPlan.inOwnProcess(heap)));
			rows.add(row((megabytes < 1_024) ? megabytes + " MB" : megabytes / 1_024 + " GB", plans.map((plan) -> String
				.format(Locale.ROOT, "%,d", plan.bytes(MemoryShare.DATA) / KEY_BYTES / 10_000 * 10_000))));
		}
		assertThat(page("operate/server.md")).contains(rows);
	}

	@Test
	void aKeyCountsAsTheGuideAssumes(@TempDir Path directory) {
		try (KvServer server = KvServer.open(KvServerOptions.builder().dataDirectory(directory).build())) {
			long before = requireNonNull(ServerInternals.of(server).memory().shares().get(0).used());
			for (int i = 0; i < 3; i++) {
				server.store().put("k".repeat(64), ByteString.EMPTY, Duration.ofMinutes(1));
			}
			assertThat(ServerInternals.of(server).memory().shares().get(0).used()).isEqualTo(before + KEY_BYTES);
		}
	}

	private static String page(String path) throws IOException {
		return Files.readString(Path.of("..", "docs", path));
	}

	private static String row(String name, Stream<String> cells) {
		return cells.collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
	}

	/** The start fails, and succeeds with the size that the message names. */
	private static void followAdvice(KvServerOptions.Builder options, String text) {
		String message = assertThatIllegalArgumentException().isThrownBy(() -> KvServer.open(options.build()))
			.withMessageContaining(text)
			.actual()
			.toString();
		long advised = Long.parseLong(message.replaceFirst(".*Set memoryBytes to at \\w+ (\\d+)MB.*", "$1")) * MEGABYTE;
		try (KvServer server = KvServer.open(options.memoryBytes(advised).build())) {
			assertThat(
					ServerInternals.of(server).memory().shares().stream().mapToLong(KvMemoryStatus.Share::limit).sum())
				.isEqualTo(advised);
		}
	}

	private static KvServerOptions.Builder limited(PortOptions limits) {
		return KvServerOptions.builder().memoryBytes(64 * MEGABYTE).port(limits);
	}

	private static KvServerOptions.Builder member(boolean autopilot) {
		PeerOptions peers = PeerOptions.builder(Map.of("default", URLS))
			.autopilot(autopilot ? AutopilotOptions.builder().build() : null)
			.build();
		return KvServerOptions.builder()
			.dataDirectory(Path.of("data"))
			.cluster(ClusterOptions.builder()
				.peerUrls(URLS)
				.token("test")
				.port(PortOptions.builder().build())
				.peers(peers)
				.build());
	}

	private static MemoryPlan plan(KvServerOptions.Builder options, long bytes) {
		return MemoryPlan.of(options.memoryBytes(bytes).build());
	}

}
