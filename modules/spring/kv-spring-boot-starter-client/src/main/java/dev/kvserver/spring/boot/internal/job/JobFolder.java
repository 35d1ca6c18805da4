package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.job.Roster.JobList;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;

import static com.google.protobuf.ByteString.copyFromUtf8;

/**
 * The keys of a role's jobs: their records, pauses and notes, and the candidates' lists.
 * The methods block unless they return a future or a watch. Thread-safe.
 */
final class JobFolder {

	/** No election has this name, since the percent sign of a role is escaped. */
	private static final String JOBS = "%jobs/";

	private static final String LISTS = "%lists/";

	private static final String PAUSED = "%paused/";

	private static final String DUE = "%due/";

	private static final String REPLACED = "%replaced/";

	/** The lease of the candidate, and the number of a further list. */
	private static final Pattern LIST = Pattern.compile(LISTS + "(\\p{XDigit}{1,16})(?:-(\\d{1,9}))?");

	/**
	 * Begins the key under which a store can have an older record of a scoped bean. If
	 * that key exists, it is written too, so that a rollback repeats no turn.
	 */
	private static final String FORMER = "scopedTarget.";

	/** Keeps the time to live within the range of a lease. */
	private static final long MAX_DAYS = 3650;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final FeatureRegistry features;

	private final String prefix;

	private final String election;

	private final String folder;

	JobFolder(KvClient client, String prefix, String role) {
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader().background();
		this.writer = parts.writer().background();
		this.watcher = parts.watcher().background();
		this.scheduler = parts.scheduler();
		this.features = parts.features();
		this.prefix = prefix;
		this.election = prefix + KeyNames.escape(role) + "/";
		this.folder = prefix + JOBS + KeyNames.escape(role) + "/";
	}

	String path() {
		return this.folder;
	}

	ClientScheduler scheduler() {
		return this.scheduler;
	}

	/** Tells the console where the jobs are. */
	void register() {
		this.features.add(FeatureRegistry.Kind.JOBS, this.prefix + JOBS);
	}

	/** Watches all keys, beginning with their values. */
	KvWatch watch(KvWatchListener listener) {
		return this.watcher.watch(KvWatchRequest.prefix(this.folder).initialValues(), listener);
	}

	/** Watches the changes that are newer than a roster. */
	KvWatch watchAfter(Roster roster, KvWatchListener listener) {
		KvWatchRequest request = KvWatchRequest.prefix(this.folder).fromRevision(roster.revision() + 1);
		return this.watcher.watch(request, listener);
	}

	/** Returns the job whose record has a key, or {@code null} for any other key. */
	@Nullable String jobOfRecord(String key) {
		String name = key.substring(this.folder.length());
		return name.contains("/") ? null : unescape(name.startsWith(FORMER) ? name.substring(FORMER.length()) : name);
	}

	/** Returns the job that a key pauses, or {@code null} for any other key. */
	@Nullable String jobOfPause(String key) {
		return jobBelow(PAUSED, key);
	}

	/** Returns the job whose note has a key, or {@code null} for any other key. */
	@Nullable String jobOfNote(String key) {
		return jobBelow(DUE, key);
	}

	/** Returns the job whose record has its copy in a key, or else {@code null}. */
	@Nullable String jobOfCopy(String key) {
		return jobBelow(REPLACED, key);
	}

	private @Nullable String jobBelow(String subfolder, String key) {
		String start = this.folder + subfolder;
		return key.startsWith(start) ? unescape(key.substring(start.length())) : null;
	}

	ByteString recordKey(String job) {
		return copyFromUtf8(this.folder + KeyNames.escape(job));
	}

	private ByteString key(String subfolder, String job) {
		return copyFromUtf8(this.folder + subfolder + KeyNames.escape(job));
	}

	Roster readRoster() {
		TxnResponse found = read(Stream.of(this.election, this.folder)
			.map((start) -> Requests.op(Requests.prefix(copyFromUtf8(start)).build())));
		Map<Long, Map<Integer, JobList>> lists = new HashMap<>();
		Set<String> paused = new HashSet<>();
		Map<String, String> values = new HashMap<>();
		Map<String, String> copies = new HashMap<>();
		for (KvEntry entry : entries(found, 1)) {
			Matcher list = LIST.matcher(entry.keyText().substring(this.folder.length()));
			String pause = jobOfPause(entry.keyText());
			String record = jobOfRecord(entry.keyText());
			String copy = jobOfCopy(entry.keyText());
			if (list.matches()) {
				lists.computeIfAbsent(Long.parseUnsignedLong(list.group(1), 16), (_) -> new HashMap<>())
					.put((list.group(2) != null) ? Integer.parseInt(list.group(2)) : 0, parseList(entry));
			}
			else if (pause != null) {
				paused.add(pause);
			}
			else if (copy != null) {
				copies.put(copy, entry.text());
			}
			else if (record != null && (entry.key().equals(recordKey(record)) || !values.containsKey(record))) {
				values.put(record, entry.text());
			}
		}
		values.replaceAll((job, value) -> JobRecord.isRequest(value) ? copies.getOrDefault(job, value) : value);
		List<Candidate> candidates = entries(found, 0).stream()
			.filter((entry) -> entry.keyText().indexOf('/', this.election.length()) < 0)
			.map((entry) -> new Candidate(entry.createRevision(), entry.lease(), entry.text(),
					lists.getOrDefault(entry.lease(), Map.of())))
			.toList();
		return new Roster(found.getHeader().getRevision(), candidates, paused, values);
	}

	private static JobList parseList(KvEntry entry) {
		return new JobList(entry.createRevision(),
				Stream.of(entry.text().split("/", -1))
					.filter((name) -> !name.isEmpty())
					.map(JobFolder::unescape)
					.collect(Collectors.toSet()));
	}

	/**
	 * Writes lists on a candidate's lease, and deletes the further lists that are empty.
	 */
	void writeLists(KvOwnership candidacy, long lease, Map<Integer, Set<String>> lists) {
		TxnRequest.Builder request = TxnRequest.newBuilder().addCompare(candidacy.condition());
		lists.forEach((number, jobs) -> {
			ByteString key = copyFromUtf8(
					this.folder + LISTS + Long.toHexString(lease) + ((number > 0) ? "-" + number : ""));
			String value = jobs.stream().map(KeyNames::escape).sorted().collect(Collectors.joining("/"));
			request.addSuccess((number > 0 && jobs.isEmpty()) ? Requests.deleteOp(key)
					: Requests.putOp(key, copyFromUtf8(value), lease));
		});
		this.writer.execute(Write.of(request.build()).idempotent().usingReserve());
	}

	/** See {@link JobHost#read}. */
	JobKeys read(String job, boolean scoped) {
		TxnResponse found = read(
				Stream.of(recordKey(job), key(REPLACED, job), key(DUE, job), key(PAUSED, job), recordKey(FORMER + job))
					.limit(scoped ? 5 : 4)
					.map(Requests::getOp));
		return new JobKeys(found.getHeader().getRevision(), text(found, 0), scoped ? text(found, 4) : "",
				text(found, 1), text(found, 2), !entries(found, 3).isEmpty());
	}

	/** See {@link JobHost#write}. */
	CompletableFuture<JobKeys> write(String job, KvOwnership claim, JobKeys expected, JobRecord record,
			Duration timeToLive) {
		String value = record.format();
		boolean former = !expected.formerValue().isEmpty();
		List<ByteString> keys = former ? List.of(recordKey(job), recordKey(FORMER + job)) : List.of(recordKey(job));
		Write write = Write.expiring(deadline(timeToLive), (lease) -> {
			TxnRequest.Builder request = TxnRequest.newBuilder().addCompare(claim.condition());
			keys.forEach((key) -> request.addCompare(Requests.notModifiedAfter(key, expected.revision()))
				.addSuccess(Requests.putOp(key, copyFromUtf8(value), lease)));
			if (record.outcome() == KvJobOutcome.RUNNING && !expected.paused()) {
				request.addCompare(Requests.createdAt(key(PAUSED, job), 0));
			}
			if (expected.isRequest() || !expected.replaced().isEmpty()) {
				request.addSuccess(Requests.deleteOp(key(REPLACED, job)));
			}
			return request.build();
		}).idempotent();
		// A job may be what makes room in a full store.
		return this.writer.submit(write.usingReserve()).thenApply((response) -> {
			if (!response.getSucceeded()) {
				throw new ConcurrentModificationException("The job's keys have changed, or its claim has ended");
			}
			return expected.with(record, response.getHeader().getRevision());
		});
	}

	/** See {@link JobHost#writeCopy}. */
	CompletableFuture<?> writeCopy(String job, KvOwnership claim, JobRecord record, long revision) {
		ByteString key = key(REPLACED, job);
		Write write = Write
			.expiring(deadline(Job.RETENTION),
					(lease) -> TxnRequest.newBuilder()
						.addCompare(claim.condition())
						.addCompare(Requests.notModifiedAfter(recordKey(job), revision))
						.addCompare(Requests.notModifiedAfter(key, revision))
						.addSuccess(Requests.putOp(key, copyFromUtf8(record.format()), lease))
						.build())
			.idempotent();
		return this.writer.submit(write.usingReserve());
	}

	/** Writes the note of a due turn, unless there is one of a later turn. */
	CompletableFuture<?> writeNote(String job, Instant turn) {
		ByteString key = key(DUE, job);
		ByteString note = copyFromUtf8(turn.toString());
		Compare isLater = Requests.hasValue(key, note).toBuilder().setResult(Compare.CompareResult.GREATER).build();
		Write write = Write
			.expiring(deadline(Job.RETENTION),
					(lease) -> TxnRequest.newBuilder()
						.addCompare(isLater)
						.addFailure(Requests.putOp(key, note, lease))
						.build())
			.idempotent();
		return this.writer.submit(write.usingReserve());
	}

	/** See {@link JobHost#dropNote}. */
	CompletableFuture<?> dropNote(String job, String note) {
		ByteString key = key(DUE, job);
		TxnRequest delete = Requests.txnIf(Requests.hasValue(key, copyFromUtf8(note)), Requests.deleteOp(key));
		return this.writer.submit(Write.of(delete).idempotent());
	}

	/** Replaces a record with a request. The runner then writes a copy of the record. */
	void request(String job) {
		Write write = Write
			.expiring(deadline(Job.RETENTION),
					(lease) -> TxnRequest.newBuilder()
						.addSuccess(Requests.putOp(recordKey(job), copyFromUtf8(JobRecord.REQUEST), lease))
						.build())
			.atMostOnce(WriteEvidence.NONE);
		this.writer.execute(write.usingReserve());
	}

	void setPaused(String job, boolean paused) {
		RequestOp change = paused ? Requests.putOp(key(PAUSED, job), ByteString.EMPTY, 0)
				: Requests.deleteOp(key(PAUSED, job));
		this.writer.execute(Write.of(change).atMostOnce(WriteEvidence.NONE).usingReserve());
	}

	/** The writes of a day share a lease. */
	private Instant deadline(Duration timeToLive) {
		Instant today = this.scheduler.timer().now().truncatedTo(ChronoUnit.DAYS);
		return today.plus(Duration.ofDays(Math.min(timeToLive.toDays(), MAX_DAYS) + 2));
	}

	private TxnResponse read(Stream<RequestOp> reads) {
		return this.reader.read(TxnRequest.newBuilder().addAllSuccess(reads.toList()).build());
	}

	private static List<KvEntry> entries(TxnResponse found, int index) {
		return found.getResponses(index).getResponseRange().getKvsList().stream().map(KvEntry::of).toList();
	}

	private static String text(TxnResponse found, int index) {
		return entries(found, index).stream().findFirst().map(KvEntry::text).orElse("");
	}

	private static String unescape(String name) {
		return name.replace("%2F", "/").replace("%25", "%");
	}

}
