package dev.kvserver.spring.boot.internal.config;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

/**
 * Fails the start of an application whose secrets cannot read its encrypted values, so
 * that a rollout with a wrong secret ends at the first instance. Thread-safe.
 * <p>
 * Each encrypted prefix has a check value at {@code secret-checks/APPLICATION/PREFIX},
 * which names secrets that could read all its values. An instance that has those secrets
 * passes. Any other one reads the values, and replaces the check value if it can decrypt
 * them all. A check value that decided alone would either accept that a previous secret
 * is removed too early, or refuse a new secret when the old values are long gone. This
 * way, only a real value stops a start, and racing or forged check values only cost a
 * read. They also tell a start about the views that the application creates later.
 * <p>
 * Sessions and caches are not checked, since ending them is the purpose of replacing a
 * leaked secret. A store that does not answer or refuses a request stops nothing either:
 * each read of an unreadable value fails by itself.
 */
public final class SecretCheck implements SmartLifecycle {

	private static final String REMEDY = "Set 'kv.encryption.secret' to the secret that they were written with, or add "
			+ "that one to 'kv.encryption.previous-secrets'. It may be an earlier 'kv.cluster.secret', or the content "
			+ "of the file 'encryption-secret' in the data directory of the first server. If the secret is lost, so "
			+ "are the values: delete them, or start with 'kv.encryption.check-at-start=false' and put them again. "
			+ "If they belong to another application, give this one its own 'spring.application.name'.";

	private static final Log logger = LogFactory.getLog(SecretCheck.class);

	private final Supplier<@Nullable KvClient> client;

	private final ByteString checks;

	private final BooleanSupplier mayHaveValues;

	private volatile boolean running;

	/**
	 * Creates the check.
	 * @param client provides the client, or {@code null} to check nothing
	 * @param application the name of the application
	 * @param mayHaveValues whether an earlier start can have encrypted values. If not, an
	 * application without encrypted views sends no request
	 */
	public SecretCheck(Supplier<@Nullable KvClient> client, String application, BooleanSupplier mayHaveValues) {
		this.client = client;
		this.checks = ValueEncryption.CHECKS.concat(Keys.of(Keys.escape(application) + "/"));
		this.mayHaveValues = mayHaveValues;
	}

	@Override
	public void start() {
		this.running = true;
		KvClient checked = this.client.get();
		if (checked != null) {
			new Check(checked).start();
		}
	}

	@Override
	public void stop() {
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** After the embedded server listens, and before requests and jobs are taken. */
	@Override
	public int getPhase() {
		return 0;
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

	/** The check of a client, from the start of the application on. */
	private final class Check {

		private final KvClient client;

		private final ClientContext context;

		private final ValueEncryption encryption;

		/** Whether the store has not answered, so that no further caller waits for it. */
		private volatile boolean postponed;

		Check(KvClient client) {
			this.client = client;
			this.context = ClientContext.of(client.store()).background();
			this.encryption = this.context.encryption();
		}

		void start() {
			this.encryption.checkNewPrefixes((prefix) -> {
				if (!this.postponed) {
					checkOrPostpone(() -> check(List.of(prefix), false));
				}
			});
			if (!this.encryption.prefixes().isEmpty() || SecretCheck.this.mayHaveValues.getAsBoolean()) {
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
				CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, DaemonThreads.ASYNC).execute(this::checkLate);
			}
		}

		private void checkLate() {
			try {
				if (SecretCheck.this.running && !this.context.isClosed()) {
					checkOrPostpone(() -> {
						checkAll();
						this.postponed = false;
					});
				}
			}
			catch (RuntimeException ex) {
				logger.error("The store did not answer in time to stop this instance. " + ex.getMessage());
				this.postponed = false;
			}
		}

		private void checkAll() {
			check(this.encryption.prefixes(), true);
		}

		/** Only throws a {@link KvException} if the store is unavailable. */
		private void check(Collection<ByteString> used, boolean alsoStored) {
			ByteString checks = SecretCheck.this.checks;
			Map<ByteString, ByteString> checkValues = new LinkedHashMap<>();
			try {
				RangeRequest request = Requests.prefix(checks).setLimit(ValueEncryption.PREFIXES_MAX).build();
				RangeResponse stored = this.context.range(request);
				stored.getKvsList()
					.forEach((each) -> checkValues.put(each.getKey().substring(checks.size()), each.getValue()));
			}
			catch (KvException ex) {
				skip(ex, checks, !used.isEmpty());
				return;
			}
			for (ByteString prefix : used) {
				if (checkValues.size() < ValueEncryption.PREFIXES_MAX) {
					checkValues.putIfAbsent(prefix, ByteString.EMPTY);
				}
			}
			checkValues.forEach((prefix, checkValue) -> {
				if ((alsoStored || used.contains(prefix)) && !this.encryption.hasSecretsOf(checkValue)) {
					checkValuesOf(prefix);
				}
			});
		}

		private void checkValuesOf(ByteString prefix) {
			try {
				KvValues.of(this.client, prefix.toStringUtf8(), KvCodec.bytes())
					.list()
					.map(KvTypedEntry::entry)
					.filter(ValueEncryption::isEncrypted)
					.forEach(this::requireReadable);
				this.context.txn(TxnRequest.newBuilder()
					.addSuccess(Requests.putOp(SecretCheck.this.checks.concat(prefix), this.encryption.checkValue(), 0))
					.build());
			}
			catch (KvException ex) {
				skip(ex, prefix, true);
			}
		}

		private void requireReadable(KvEntry entry) {
			if (this.encryption.decrypt(entry) == null) {
				throw new InvalidPropertiesException("The secrets of this application cannot read its encrypted "
						+ "values, such as '" + TextFormat.escapeBytes(entry.key()) + "'.", REMEDY);
			}
		}

		private void skip(KvException failure, ByteString prefix, boolean warn) {
			if (CallFailures.isUnavailable(failure)) {
				throw failure;
			}
			if (warn) {
				logger.warn("The check of the secret is incomplete at '" + TextFormat.escapeBytes(prefix) + "': "
						+ failure.getMessage() + ". It reads the encrypted values, and reads and writes '"
						+ TextFormat.escapeBytes(SecretCheck.this.checks) + "'");
			}
		}

	}

}
