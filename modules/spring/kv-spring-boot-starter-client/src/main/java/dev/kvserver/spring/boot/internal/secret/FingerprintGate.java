package dev.kvserver.spring.boot.internal.secret;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.encryption.SecretGate;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import io.grpc.Status;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Compares the secrets of a client with the fingerprints in the store. An instance stores
 * its own fingerprints if it has the current secret (the first stored fingerprint), or if
 * the store has no fingerprints. An instance that has only previous secrets is admitted
 * without a write, since old instances can restart during a rollout. Any other instance
 * is rejected. The fingerprint of a leftover generated secret is not stored, since every
 * instance that starts with that secret's file has the secret, even if its configured
 * secret is wrong.
 *
 * <pre>
 * stored     instance   stored afterwards
 * (none)     old        old
 * old        new old    new old
 * new old    old        new old
 * new old    other old  (refused)
 * new old    new        new
 * new        old        (refused)
 * </pre>
 *
 * The write is conditional, so if two instances start at the same time, one is checked
 * against the other's fingerprints. The requests run in the background, and are retried
 * until the store responds.
 */
final class FingerprintGate implements SecretGate {

	private static final Log logger = LogFactory.getLog(FingerprintGate.class);

	private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{32}");

	/** Short, so that calls work soon after the store is available again. */
	private static final long OUTAGE_PAUSE_MILLIS = 100;

	private static final long REFUSAL_PAUSE_MILLIS = 1000;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final ByteString key;

	private final List<String> discarded;

	private final Consumer<RuntimeException> onRefusal;

	private final AtomicBoolean begun = new AtomicBoolean();

	private final CompletableFuture<Boolean> verdict = new CompletableFuture<>();

	private final CompletableFuture<Boolean> attempted = new CompletableFuture<>();

	/**
	 * Completes after the first attempt or after a few seconds. All features share this
	 * timeout, so their waits do not add up.
	 */
	private final CompletableFuture<Boolean> prepared = this.attempted.copy();

	FingerprintGate(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ValueEncryption encryption,
			String name, List<String> discarded, Consumer<RuntimeException> onRefusal) {
		this.reader = reader.background();
		this.writer = writer.background();
		this.scheduler = scheduler;
		this.encryption = encryption;
		this.key = ValueEncryption.FINGERPRINTS.concat(Keys.of(KeyNames.escape(name)));
		this.discarded = List.copyOf(discarded);
		this.onRefusal = onRefusal;
	}

	@Override
	public CompletableFuture<Boolean> verdict() {
		if (!this.begun.get()) {
			List<String> own = this.encryption.fingerprints();
			if (this.begun.compareAndSet(false, true)) {
				DaemonThreads.ASYNC.execute(() -> attempt(own));
			}
		}
		return this.verdict;
	}

	@Override
	public void prepare() {
		waitFor(this.prepared.completeOnTimeout(true, RequestTimeout.DEFAULT.toMillis(), TimeUnit.MILLISECONDS));
	}

	/**
	 * Waits for the first attempt, even if the response is slow. While the cluster is
	 * still waiting for a majority, which can take minutes, this only waits a few
	 * seconds.
	 */
	void awaitFirstAttempt() {
		prepare();
		if (this.scheduler.started().isDone()) {
			waitFor(this.attempted);
		}
	}

	private void waitFor(CompletableFuture<Boolean> limit) {
		Futures.await(CompletableFuture.anyOf(verdict(), limit));
	}

	@Override
	public CompletableFuture<Boolean> verdictInTime() {
		return verdict().isDone() ? this.verdict
				: new RequestTimeout(this.scheduler.requestTimeout(), false, this.scheduler.started())
					.withTimeout(this.verdict.copy());
	}

	private void attempt(List<String> own) {
		try {
			this.scheduler.checkOpen();
			compareAndRecord(own);
			this.verdict.complete(true);
		}
		catch (KvException ex) {
			failed(own, ex);
		}
		catch (RuntimeException ex) {
			if (!this.scheduler.isClosed()) {
				logger.error("This instance refuses traffic. " + ex.getMessage());
				this.onRefusal.accept(ex);
			}
			// Overrides an earlier admission that was granted because the store was full.
			this.verdict.obtrudeException(ex);
		}
		finally {
			this.attempted.complete(true);
		}
	}

	private void failed(List<String> own, KvException cause) {
		if (cause.code() == Status.Code.PERMISSION_DENIED) {
			logger.warn("A wrong secret can go unnoticed: " + cause.getMessage()
					+ ". Let this application read and write the key '" + this.key.toStringUtf8()
					+ "'. If it can only read the key, it cannot finish replacing a secret: it is refused "
					+ "once the previous secret is removed");
			this.verdict.complete(true);
			return;
		}
		if (!this.attempted.isDone() && !this.scheduler.isClosed()) {
			logger.warn("The check of the secret continues in the background: " + cause.getMessage());
		}
		long pause = CallFailures.isUnavailable(cause) ? OUTAGE_PAUSE_MILLIS : REFUSAL_PAUSE_MILLIS;
		CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, DaemonThreads.ASYNC)
			.execute(() -> attempt(own));
	}

	private void compareAndRecord(List<String> own) {
		// Do not record a per-process secret, since no later run could have it.
		boolean temporary = own.get(0).equals(ValueEncryption.fingerprint(GeneratedSecrets.ofProcess()));
		List<String> recorded = this.encryption.fingerprintsToRecord();
		while (true) {
			RangeResponse response = this.reader.range(Requests.range(this.key));
			KeyValue found = (response.getKvsCount() > 0) ? response.getKvs(0) : KeyValue.getDefaultInstance();
			List<String> stored = FINGERPRINT.matcher(found.getValue().toStringUtf8())
				.results()
				.limit(ValueEncryption.MAX_SECRETS)
				.map(MatchResult::group)
				.toList();
			boolean mayReplace = stored.isEmpty() || own.contains(stored.get(0))
					|| this.discarded.contains(stored.get(0));
			if (!mayReplace && !stored.containsAll(recorded)) {
				throw refusal(stored.get(0));
			}
			if (temporary || !mayReplace || stored.equals(recorded)) {
				return;
			}
			if (replace(found, recorded)) {
				stored.stream()
					.filter((each) -> !own.contains(each))
					.forEach((each) -> logger.warn("This instance lacks the earlier secret with the fingerprint " + each
							+ ". Values that "
							+ "still need it cannot be read, unless it is added to 'kv.encryption.previous-secrets'"));
				return;
			}
		}
	}

	private boolean replace(KeyValue found, List<String> own) {
		try {
			TxnRequest replace = TxnRequest.newBuilder()
				.addCompare(Requests.modifiedAt(this.key, found.getModRevision()))
				.addSuccess(Requests.putOp(this.key, ByteString.copyFromUtf8(String.join(" ", own)), 0))
				.build();
			return this.writer.execute(Write.of(replace).idempotent()).getSucceeded();
		}
		catch (KvException ex) {
			if (!CallFailures.isUnavailable(ex)) {
				// A store that rejects writes, such as a full one, must stay readable.
				this.verdict.complete(true);
			}
			throw ex;
		}
	}

	private InvalidPropertiesException refusal(String current) {
		return new InvalidPropertiesException(
				"This instance lacks the secret whose fingerprint is the first in the key '" + this.key.toStringUtf8()
						+ "'.",
				"Set 'kv.encryption.secret' to the secret of the application, or add that one to "
						+ "'kv.encryption.previous-secrets'. It may be an earlier 'kv.cluster.secret', or the content "
						+ "of the file 'encryption-secret' in the data directory of the first server. If the key "
						+ "belongs to another application, give this one its own 'spring.application.name'. "
						+ "If the secret is lost, or an instance with a wrong secret has recorded it, stop the "
						+ "instances that have it, and set 'kv.encryption.discard-fingerprints=" + current
						+ "'. Sessions and encrypted values that need that secret become unreadable.");
	}

}
