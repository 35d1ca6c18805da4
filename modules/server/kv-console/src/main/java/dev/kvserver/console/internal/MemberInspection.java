package dev.kvserver.console.internal;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.inspectpb.Activity;
import dev.kvserver.proto.inspectpb.Interval;
import dev.kvserver.proto.inspectpb.LoadRequest;
import dev.kvserver.proto.inspectpb.LoadResponse;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.proto.inspectpb.OverviewResponse.Exhausted;
import dev.kvserver.proto.inspectpb.Resources;
import dev.kvserver.proto.inspectpb.Settings;
import dev.kvserver.proto.inspectpb.SlowRequest;
import dev.kvserver.proto.inspectpb.Viewer;
import dev.kvserver.proto.inspectpb.WatcherState;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.service.kv.TrafficReport;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.store.auth.DeclarationMetadata;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.metrics.OperationMetrics;
import dev.kvserver.server.internal.support.metrics.SlowRequests;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerStatus;
import org.jspecify.annotations.Nullable;

/**
 * The responses of the service Inspect that concern a member instead of keys. The service
 * adds the state of the backups.
 */
final class MemberInspection {

	private static final int MAX_BUSY = 50;

	private static final int MAX_SLOW = 50;

	private static final int MAX_WATCHERS = 200;

	private final KvServerOptions options;

	private final Engine engine;

	/** Returns the URLs that the member advertises. */
	private final Supplier<List<String>> clientUrls;

	/** Returns {@code null} without autopilot. */
	private final Supplier<@Nullable KvClusterStatus> cluster;

	MemberInspection(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls,
			Supplier<@Nullable KvClusterStatus> cluster) {
		this.options = options;
		this.engine = engine;
		this.clientUrls = clientUrls;
		this.cluster = cluster;
	}

	OverviewResponse.Builder overview(CallerRanges caller) {
		KvServerStatus status = StatusReader.read(this.engine, this.options, this.clientUrls.get());
		KvClusterStatus autopilotStatus = this.cluster.get();
		KvDatabase database = this.options.store().database();
		Exhausted exhausted = exhausted();
		OverviewResponse.Builder response = OverviewResponse.newBuilder()
			.setViewer(viewer(caller))
			.setMemberId(status.memberId())
			.setName(status.name())
			.setRelease(status.version())
			.setNowMillis(this.engine.clock().now().toEpochMilli())
			.setDurable(database != null || this.engine.data() instanceof OpenedData.OnDisk)
			.addAllWarnings(warnings(autopilotStatus, exhausted))
			.setExhausted(exhausted)
			.addAllAlarms(status.alarms())
			.setMaxTxnOps(this.options.maxTxnOps())
			.setMaxRequestBytes(this.options.port().maxRequestBytes());
		MemberStates.describe(status, autopilotStatus, StatusReader.formats(this.engine), response);
		if (database != null) {
			// Instances do not vote, so any number of them can fail.
			response.setDatabase(database.location()).clearFailuresTolerated();
		}
		describeKeys(caller, response);
		if (caller.root()) {
			DeclarationMetadata declared = new DeclarationMetadata(this.engine.auth().store().state(),
					this.engine.membership().ids());
			response.addAllDeclaredUsers(declared.protectedUsers()).addAllDeclaredRoles(declared.protectedRoles());
			response.setResources(resources(status)).setActivity(activity(status)).setSettings(settings());
		}
		return response;
	}

	private static Viewer viewer(CallerRanges caller) {
		return Viewer.newBuilder()
			.setUser(caller.info().user())
			.setRoot(caller.root())
			.addAllReadable(caller.readable().stream().map(MemberInspection::interval).toList())
			.addAllWritable(caller.writable().stream().map(MemberInspection::interval).toList())
			.build();
	}

	private static Interval interval(KeyRange range) {
		byte[] end = range.end();
		return Interval.newBuilder()
			.setKey(Bytes.wrap(range.start()))
			.setRangeEnd((end != null) ? Bytes.wrap(end) : ByteString.EMPTY)
			.build();
	}

	private Exhausted exhausted() {
		return switch (this.engine.quota().exhausted()) {
			case null -> Exhausted.NOTHING;
			case QUOTA -> Exhausted.QUOTA;
			case HEAP -> Exhausted.HEAP;
			case DISK -> Exhausted.DISK;
		};
	}

	private List<String> warnings(@Nullable KvClusterStatus autopilotStatus, Exhausted exhausted) {
		boolean twoVoters = this.options.store().database() == null
				&& StatusReader.hasTwoVoters(this.engine.membership().members());
		List<String> memberWarnings = twoVoters ? List.of(StatusReader.TWO_VOTERS) : List.of();
		List<String> clusterWarnings = (autopilotStatus != null) ? autopilotStatus.warnings() : memberWarnings;
		return Stream
			.concat(Stream.of(this.engine.healthReason(), spaceRemedy(autopilotStatus != null, exhausted)),
					clusterWarnings.stream())
			.filter((warning) -> !warning.isEmpty())
			.toList();
	}

	private String spaceRemedy(boolean autopilot, Exhausted exhausted) {
		List<AlarmMember> alarms = this.engine.alarms().active(AlarmType.NOSPACE);
		if (alarms.isEmpty()) {
			return (exhausted != Exhausted.NOTHING) ? SpaceRemedy.withoutAlarm(this.options) : "";
		}
		boolean storedForMember = alarms.stream()
			.anyMatch((alarm) -> alarm.getMemberID() != 0 && this.engine.alarms().isStored(alarm));
		return SpaceRemedy.of(this.options, autopilot, storedForMember);
	}

	private void describeKeys(CallerRanges caller, OverviewResponse.Builder response) {
		StoreView view = this.engine.store().view();
		long oldest = Math.max(1, view.compactRevision());
		if (view.skipped().firstToWatch(1) < oldest) {
			response.setOldest(this.engine.revisionTimes().period(oldest));
		}
		response.setRevision(view.revision())
			.setOldestRevision(oldest)
			.setKeyCount(caller.readable().stream().mapToLong(view::count).sum())
			.setDataBytes(caller.readable().stream().mapToLong(view::dataBytes).sum());
	}

	private Resources resources(KvServerStatus status) {
		KvServerStatus.Space space = status.space();
		Runtime runtime = Runtime.getRuntime();
		// The quota for the keys, if there is one. The other gauge shows the whole quota.
		HeapQuota.Limit limit = this.engine.heap().highest((each) -> each.holdsValues() ? 0 : 1);
		return PrefixQuotaListing.read(this.engine.requests().prefixes().quotas(), this.engine.store())
			.setDatabaseBytes(space.size())
			.setInUseBytes(space.inUse())
			.setHistoryBytes(this.engine.store().historySize().obsoleteBytes())
			.setQuotaBytes((space.quota() == Long.MAX_VALUE) ? 0 : space.quota())
			.setQuotaUsedBytes(this.engine.quota().declaredUseBytes())
			.setHistoryKeptForBackups(this.engine.replication().keepsHistoryForBackups())
			.setStoreHeapBytes(this.engine.heap().bytes(limit))
			.setStoreHeapMaxBytes(limit.maxBytes())
			.setHeapBytes(runtime.totalMemory() - runtime.freeMemory())
			.setHeapMaxBytes(MemoryPlan.heapBytes())
			.setLeaseCount(status.leases())
			.setWatcherCount(status.watches().watchers())
			.build();
	}

	private Settings settings() {
		Path directory = this.options.store().dataDirectory();
		KeepaliveOptions keepalive = this.options.port().keepalive();
		return Settings.newBuilder()
			.setDataDirectory((directory != null) ? directory.toAbsolutePath().toString() : "")
			.setKeepaliveMinTimeMillis(keepalive.permitTime().toMillis())
			.setKeepalivePermitWithoutStream(keepalive.permitWithoutCalls())
			.setKeepaliveIntervalMillis(keepalive.time().toMillis())
			.setKeepaliveTimeoutMillis(keepalive.timeout().toMillis())
			.setConnectionMaxAgeMillis(keepalive.connectionMaxAge().toMillis())
			.setConnectionGraceMillis(
					keepalive.connectionMaxAge().isZero() ? 0 : keepalive.connectionGracePeriod().toMillis())
			.setConnectionMaxIdleMillis(keepalive.connectionMaxIdleTime().toMillis())
			.build();
	}

	private Activity activity(KvServerStatus status) {
		OperationMetrics operations = this.engine.store().metrics().operations();
		Activity.Builder activity = Activity.newBuilder()
			.setRangeCount(operations.ranges().value())
			.setPutCount(operations.puts().value())
			.setDeleteCount(operations.deletes().value())
			.setEventCount(status.watches().eventsSent());
		TrafficReport traffic = this.engine.requests().traffic().sampleAndReport();
		Optional.ofNullable(traffic.latency(false)).ifPresent(activity::setReads);
		Optional.ofNullable(traffic.latency(true)).ifPresent(activity::setWrites);
		return activity.build();
	}

	/** Waits for the watch thread. */
	LoadResponse load(LoadRequest request) {
		List<WatcherState> watchers = this.engine.watches().watchers(MAX_WATCHERS).join();
		TrafficReport traffic = this.engine.requests().traffic().sampleAndReport();
		List<SlowRequest> slow = Stream
			.of(slow(this.engine.metrics().slowCalls().requests(), "A call: "),
					slow(this.engine.metrics().apply().slow(), "Applying a request of kind "),
					slow(this.engine.store().metrics().slowReads(), "A read of kind "))
			.flatMap(Function.identity())
			.sorted(Comparator.comparingLong(SlowRequest::getTimeMillis).reversed())
			.limit(MAX_SLOW)
			.toList();
		return LoadResponse.newBuilder()
			.addAllBusy(traffic.busy(request.getPrefix(), request.getSeparator(), MAX_BUSY))
			.addAllSlow(slow)
			.addAllWatchers(watchers)
			.setWatcherCount(Math.max(watchers.size(), this.engine.watches().stats().watchers()))
			.build();
	}

	private static Stream<SlowRequest> slow(SlowRequests requests, String title) {
		return requests.latest()
			.stream()
			.map((logged) -> SlowRequest.newBuilder()
				.setTimeMillis(logged.time().toEpochMilli())
				.setDurationMicros(TimeUnit.NANOSECONDS.toMicros(logged.nanos()))
				.setDescription(title + logged.description())
				.setOtherCount(logged.others())
				.build());
	}

}
