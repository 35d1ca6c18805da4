package dev.kvserver.spring.boot.internal.config;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.PagedRead;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails the start of an application whose secrets cannot read its encrypted values, so
 * that a rollout with a wrong secret ends at the first instance. Thread-safe.
 * <p>
 * Each encrypted prefix has a check value at {@code secret-checks/APPLICATION/PREFIX},
 * which names a revision, and secrets that could read all values up to it. An instance
 * that has those secrets reads the values that were modified later, and any other one
 * reads all. If it can decrypt them, it replaces the check value. A check value that
 * decided alone would either accept that a previous secret is removed too early, or
 * refuse a new secret when the old values are long gone. This way, only a real value
 * stops a start, and racing or forged check values stop none. They also tell a start
 * about the views that the application creates later.
 * <p>
 * Sessions and caches are not checked, since ending them is the purpose of replacing a
 * leaked secret. A store that does not answer or refuses a request stops nothing either:
 * each read of an unreadable value fails by itself. If the store answers after the start,
 * an unreadable value makes the application unhealthy and unready until it is gone.
 */
public final class SecretCheck extends PhasedLifecycle implements ApplicationListener<ApplicationReadyEvent> {

	private static final String REMEDY = "Set 'kv.encryption.secret' to the secret that they were written with, or add "
			+ "that one to 'kv.encryption.previous-secrets'. It may be an earlier 'kv.cluster.secret', or the content "
			+ "of the file 'encryption-secret' in the data directory of the first server. If the secret is lost, so "
			+ "are the values: delete them, or start with 'kv.encryption.check-at-start=false' and put them again. "
			+ "If they belong to another application, give this one its own 'spring.application.name'.";

	private static final Log logger = LogFactory.getLog(SecretCheck.class);

	/** After the embedded server listens, and before requests and jobs are taken. */
	private static final int PHASE = 0;

	private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** A failed check can have read many values, so the pause grows with its time. */
	private static final int PAUSE_PER_FAILURE = 10;

	private final ConfigurableApplicationContext application;

	private final boolean enabled;

	private final BooleanSupplier mayHaveValues;

	/** One for each client, while this bean is running. */
	private volatile List<Check> checks = List.of();

	/**
	 * Creates the check.
	 * @param application the context with the clients
	 * @param enabled whether anything is checked
	 * @param mayHaveValues whether an earlier start can have encrypted values with the
	 * primary client. If not, an application without encrypted views sends no request
	 */
	public SecretCheck(ConfigurableApplicationContext application, boolean enabled, BooleanSupplier mayHaveValues) {
		super(PHASE);
		this.application = application;
		this.enabled = enabled;
		this.mayHaveValues = mayHaveValues;
	}

	@Override
	public void start() {
		setRunning(true);
		if (this.enabled) {
			this.checks = createChecks();
			this.checks.forEach(Check::start);
			updateReadiness();
		}
	}

	/**
	 * Further clients can have other secrets for other prefixes of the same store, so
	 * each has check values of its own.
	 */
	private List<Check> createChecks() {
		String name = this.application.getEnvironment().getProperty("spring.application.name", "application");
		Map<KvClient, Check> byClient = new LinkedHashMap<>();
		this.application.getBeanProvider(KvClient.class)
			.ifUnique((primary) -> byClient.put(primary, new Check(primary, name, this.mayHaveValues)));
		for (String bean : this.application.getBeanNamesForType(KvClient.class, false, true)) {
			// A lazy client has no views yet, and may be unusable in this profile.
			if (this.application.getBeanFactory().containsSingleton(bean)
					&& this.application.getBean(bean) instanceof KvClient client) {
				byClient.putIfAbsent(client, new Check(client, name + "." + bean, () -> false));
			}
		}
		return List.copyOf(byClient.values());
	}

	/**
	 * Returns why the last check in the background has failed, with the remedy, or
	 * {@code null} if it has not.
	 */
	public @Nullable RuntimeException failure() {
		return this.checks.stream().map((check) -> check.failure).filter(Objects::nonNull).findFirst().orElse(null);
	}

	/** Fails the start after all, since Spring Boot is about to accept traffic. */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		RuntimeException failure = failure();
		if (failure != null && event.getApplicationContext() == this.application) {
			throw failure;
		}
	}

	/** Only takes back its own refusal, and not that of the application or a shutdown. */
	private synchronized void updateReadiness() {
		ApplicationAvailability availability = this.application.getBeanProvider(ApplicationAvailability.class)
			.getIfUnique();
		AvailabilityChangeEvent<ReadinessState> last = (availability != null)
				? availability.getLastChangeEvent(ReadinessState.class) : null;
		if (last == null || !isRunning()) {
			return;
		}
		boolean accepting = last.getState() == ReadinessState.ACCEPTING_TRAFFIC;
		boolean failed = failure() != null;
		if (failed && accepting) {
			AvailabilityChangeEvent.publish(this.application, this, ReadinessState.REFUSING_TRAFFIC);
		}
		else if (!failed && !accepting && last.getSource() == this) {
			AvailabilityChangeEvent.publish(this.application, this, ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	@Override
	public void stop() {
		setRunning(false);
		this.checks = List.of();
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

	/** The check of a client, from the start of the application on. */
	private final class Check {

		private final ClientContext context;

		private final ValueEncryption encryption;

		/** The prefix of the check values. */
		private final ByteString directory;

		private final BooleanSupplier mayHaveValues;

		/**
		 * Whether the check goes on in the background, so that no caller waits for it.
		 */
		private volatile boolean postponed;

		private volatile @Nullable RuntimeException failure;

		Check(KvClient client, String name, BooleanSupplier mayHaveValues) {
			this.context = KvClient.contextOf(client).background();
			this.encryption = this.context.encryption();
			this.directory = ValueEncryption.CHECKS.concat(Keys.of(Keys.escape(name) + "/"));
			this.mayHaveValues = mayHaveValues;
		}

		void start() {
			this.encryption.checkNewPrefixes((prefix) -> {
				if (!this.postponed) {
					checkOrPostpone(() -> check(List.of(prefix), false));
				}
			});
			if (!this.encryption.prefixes().isEmpty() || this.mayHaveValues.getAsBoolean()) {
				checkOrPostpone(this::checkAll);
			}
		}

		private void checkOrPostpone(Runnable check) {
			try {
				// The client would wait for minutes for a majority of its own cluster.
				Futures.await(new RequestTimeout(RequestTimeout.DEFAULT, false)
					.withTimeout(this.context.settings().timeouts().start()));
				check.run();
			}
			catch (KvException ex) {
				logger.debug("The secret is checked when the store answers", ex);
				this.postponed = true;
				checkAfter(PAUSE_MIN_NANOS);
			}
		}

		private void checkAfter(long nanos) {
			CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, DaemonThreads.ASYNC)
				.execute(this::checkLate);
		}

		private void checkLate() {
			long beginNanos = System.nanoTime();
			try {
				if (isActive()) {
					checkOrPostpone(() -> {
						checkAll();
						this.postponed = false;
						this.failure = null;
					});
				}
			}
			catch (RuntimeException ex) {
				if (this.failure == null && isActive()) {
					logger.error("The store did not answer in time to stop this instance, so it refuses traffic. "
							+ ex.getMessage());
				}
				this.failure = ex;
				checkAfter(Math.max(PAUSE_MIN_NANOS, PAUSE_PER_FAILURE * (System.nanoTime() - beginNanos)));
			}
			if (isActive()) {
				updateReadiness();
			}
		}

		private boolean isActive() {
			return SecretCheck.this.checks.contains(this) && !this.context.isClosed();
		}

		private void checkAll() {
			check(this.encryption.prefixes(), true);
		}

		/** Only throws a {@link KvException} if the store is unavailable. */
		private void check(Collection<ByteString> used, boolean alsoStored) {
			RangeResponse stored;
			try {
				stored = this.context
					.range(Requests.prefix(this.directory).setLimit(ValueEncryption.PREFIXES_MAX).build());
			}
			catch (KvException ex) {
				skip(ex, this.directory, !used.isEmpty());
				return;
			}
			Map<ByteString, KeyValue> checkValues = new LinkedHashMap<>();
			stored.getKvsList()
				.forEach((each) -> checkValues.put(each.getKey().substring(this.directory.size()), each));
			for (ByteString prefix : used) {
				if (checkValues.size() < ValueEncryption.PREFIXES_MAX) {
					checkValues.putIfAbsent(prefix, KeyValue.getDefaultInstance());
				}
			}
			checkValues.forEach((prefix, checkValue) -> {
				if (alsoStored || used.contains(prefix)) {
					long checked = this.encryption.checkedRevision(checkValue.getValue());
					// A revision that had not been reached is forged, or from another
					// store.
					checkValuesOf(prefix, (checked < checkValue.getModRevision()) ? checked : 0,
							stored.getHeader().getRevision());
				}
			});
		}

		/**
		 * Reads the values that were modified after the checked revision, or all for 0,
		 * and then vouches for a revision that was current before this read.
		 */
		private void checkValuesOf(ByteString prefix, long checked, long current) {
			try {
				PagedRead read = new PagedRead(this.context,
						Requests.prefix(prefix).setMinModRevision((checked > 0) ? checked + 1 : 0).build());
				boolean outdated = checked == 0;
				while (read.hasMore()) {
					for (KvEntry entry : BlockingCall.run(() -> read.next(Long.MAX_VALUE, HeapLimit.PART_BYTES))) {
						outdated = true;
						if (isEncryptedValue(entry)) {
							requireReadable(entry);
						}
					}
				}
				if (outdated) {
					this.context.txn(TxnRequest.newBuilder()
						.addSuccess(
								Requests.putOp(this.directory.concat(prefix), this.encryption.checkValue(current), 0))
						.build());
				}
			}
			catch (KvException ex) {
				skip(ex, prefix, true);
			}
		}

		private boolean isEncryptedValue(KvEntry entry) {
			return ValueEncryption.isEncrypted(entry) && !entry.key().startsWith(ValueEncryption.CHECKS)
					&& !this.context.expiring().isExpired(entry);
		}

		private void requireReadable(KvEntry entry) {
			if (this.encryption.decrypt(entry) == null) {
				throw new InvalidPropertiesException("The secrets of this application cannot read its encrypted "
						+ "values, such as '" + TextFormat.escapeBytes(entry.key()) + "'.", REMEDY);
			}
		}

		private void skip(KvException cause, ByteString prefix, boolean warn) {
			if (CallFailures.isUnavailable(cause)) {
				throw cause;
			}
			if (warn) {
				logger.warn("The check of the secret is incomplete at '" + TextFormat.escapeBytes(prefix) + "': "
						+ cause.getMessage() + ". It reads the encrypted values, and reads and writes '"
						+ TextFormat.escapeBytes(this.directory) + "'");
			}
		}

	}

}
