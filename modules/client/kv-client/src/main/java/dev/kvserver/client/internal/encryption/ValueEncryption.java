package dev.kvserver.client.internal.encryption;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.SavedText;
import dev.kvserver.api.internal.Text;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.ForwardingListener;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * The encryption of a client. A value is bound to its key and the client's namespace, so
 * it is invalid anywhere else. Rejected values are counted and logged. Nothing is
 * encrypted or decrypted before the {@link SecretGate} has admitted the secrets.
 * Thread-safe.
 */
public final class ValueEncryption {

	/** The maximum number of secrets, which limits the work for a forged value. */
	public static final int MAX_SECRETS = 8;

	/** The prefix of the keys that have the {@link #fingerprints} of an application. */
	public static final ByteString FINGERPRINTS = ByteString.copyFromUtf8("secret-fingerprints/");

	private static final int MIN_CHARACTERS = 32;

	private static final int MIN_DIFFERENT_CHARACTERS = 8;

	private static final Logger logger = LoggerFactory.getLogger(ValueEncryption.class);

	private final ByteString namespace;

	private final Supplier<List<String>> secrets;

	private final AtomicLong rejected = new AtomicLong();

	private final Throttle warnings = new Throttle(Duration.ofSeconds(10));

	private volatile @Nullable EnvelopeCipher cipher;

	private volatile @Nullable SecretGate gate;

	private volatile boolean expected;

	private volatile Predicate<String> leftover = (fingerprint) -> false;

	/** Done when no operation waits for the gate. Written under the lock of this. */
	private volatile CompletableFuture<?> held = CompletableFuture.completedFuture(true);

	/** The secrets are only requested when they are needed. */
	public ValueEncryption(String namespace, Supplier<List<String>> secrets) {
		this.namespace = ByteString.copyFromUtf8(namespace);
		this.secrets = secrets;
	}

	/**
	 * Returns a secret without the white space around it.
	 * @throws IllegalArgumentException if it is too weak
	 */
	public static String requireStrong(String secret) {
		String stripped = secret.strip();
		if (stripped.length() < MIN_CHARACTERS || stripped.chars().distinct().count() < MIN_DIFFERENT_CHARACTERS) {
			throw new IllegalArgumentException("A secret needs at least " + MIN_CHARACTERS + " random characters");
		}
		return stripped;
	}

	/** Returns 32 hexadecimal digits that identify a secret, and do not reveal it. */
	public static String fingerprint(String secret) {
		return new EnvelopeCipher(List.of(secret)).fingerprints().get(0);
	}

	/** Returns the fingerprint of the current secret, and those of the previous ones. */
	public List<String> fingerprints() {
		return cipher().fingerprints();
	}

	/**
	 * Returns a secret for the names of rate limits, and those that the previous secrets
	 * give. None of them reveals the secret that it comes from.
	 */
	public List<String> rateLimitSecrets() {
		return cipher().derive("rate limits");
	}

	/**
	 * Returns the fingerprints to record in the store: all except the {@link #setLeftover
	 * leftovers}.
	 */
	public List<String> fingerprintsToRecord() {
		return fingerprints().stream().filter(this.leftover.negate()).toList();
	}

	/**
	 * Sets the test for leftovers: fingerprints of previous secrets that nobody has
	 * configured.
	 */
	public void setLeftover(Predicate<String> leftover) {
		this.leftover = leftover;
	}

	/** Sets the gate that checks the secrets. Without a gate, they can always be used. */
	public void setGate(SecretGate gate) {
		this.gate = gate;
	}

	/**
	 * Loads the secrets without a request, so that a missing secret is detected early.
	 */
	public void loadSecrets() {
		cipher();
	}

	/** Declares that the secrets will be needed, although nothing has asked for them. */
	public void expectUse() {
		this.expected = true;
	}

	/** Whether a feature has asked for the secrets, or is expected to. */
	public boolean isUsed() {
		return this.expected || this.cipher != null;
	}

	/**
	 * Prepares a feature whose calls cannot {@link #awaitGate wait}. Loads the secrets,
	 * and blocks for a short time in which the gate can decide.
	 */
	public void requireSecret() {
		loadSecrets();
		SecretGate current = this.gate;
		if (current != null) {
			current.prepare();
		}
	}

	/** Blocks like a request until the secrets may be used, and returns this object. */
	public ValueEncryption awaitGate() {
		SecretGate current = this.gate;
		if (current != null) {
			Futures.await(current.verdictInTime());
		}
		return this;
	}

	/** Starts operations in their order once the gate has decided. Does not block. */
	public <T extends @Nullable Object> CompletableFuture<T> afterGate(Supplier<CompletableFuture<T>> operation) {
		SecretGate current = this.gate;
		if (current == null || (current.verdict().isDone() && this.held.isDone())) {
			return operation.get();
		}
		CompletableFuture<?> verdict = current.verdictInTime();
		CompletableFuture<Object> turn = new CompletableFuture<>();
		CompletableFuture<T> result = turn.thenCompose((admitted) -> operation.get());
		synchronized (this) {
			this.held = CompletableFuture.allOf(this.held, verdict)
				.handle((done, failure) -> (failure != null) ? turn.completeExceptionally(failure)
						: turn.complete(true));
		}
		return result;
	}

	private EnvelopeCipher admittedCipher() {
		SecretGate current = this.gate;
		if (current != null) {
			CompletableFuture<?> verdict = current.verdict();
			if (!verdict.isDone()) {
				throw new KvUnavailableException("The store has not confirmed the secret of this instance yet", null);
			}
			Futures.await(verdict);
		}
		return cipher();
	}

	private EnvelopeCipher cipher() {
		EnvelopeCipher known = this.cipher;
		if (known == null) {
			List<String> all = this.secrets.get().stream().flatMap(ValueEncryption::forms).distinct().toList();
			if (all.isEmpty() || all.size() > MAX_SECRETS) {
				throw new IllegalStateException("Encrypted values need 1 to " + MAX_SECRETS
						+ " secrets, and this KvClient has " + all.size()
						+ ". Generate one with 'openssl rand -base64 32', and pass it to "
						+ "KvClientBuilder.secrets. Only the auto-configured client uses 'kv.encryption.secret'");
			}
			known = new EnvelopeCipher(all);
			this.cipher = known;
		}
		return known;
	}

	/**
	 * A byte order mark is not part of a secret. Stored values may have been encrypted
	 * with the mark, however, so that form serves as a previous secret.
	 */
	private static Stream<String> forms(String secret) {
		return Stream.of(SavedText.withoutMark(secret), secret).map(ValueEncryption::requireStrong);
	}

	/** Returns the bytes to store at a key. They differ for each call. */
	public ByteString encrypt(ByteString key, ByteString plaintext) {
		return admittedCipher().encrypt(this.namespace.concat(key), plaintext);
	}

	/**
	 * Returns the plaintext, or {@code null} if the value is not authentic.
	 * @throws UnsupportedFormatException if it is authentic, but of an unknown format
	 */
	public @Nullable ByteString decrypt(ByteString key, ByteString value) {
		ByteString plaintext = admittedCipher().decrypt(this.namespace.concat(key), value);
		if (plaintext == null) {
			reject(key);
		}
		return plaintext;
	}

	/** Returns the entry with its plaintext, or {@code null} if it is not authentic. */
	public @Nullable KvEntry decrypt(@Nullable KvEntry entry) {
		if (entry == null) {
			return null;
		}
		ByteString plaintext = decrypt(entry.key(), entry.value());
		return (plaintext != null) ? KvEntry.of(entry.key(), plaintext, entry.createRevision(), entry.modRevision(),
				entry.version(), entry.lease()) : null;
	}

	/** Whether an entry has this plaintext, and needs none of the previous secrets. */
	public boolean isCurrent(KvEntry entry, ByteString plaintext) {
		return plaintext
			.equals(admittedCipher().decryptWithFirstSecret(this.namespace.concat(entry.key()), entry.value()));
	}

	/** Returns a listener that decrypts events, and skips puts that are not authentic. */
	public KvWatchListener decrypting(KvWatchListener listener) {
		return new DecryptingListener(listener);
	}

	/** Whether the secret is being changed, so that a value may need a previous one. */
	public boolean hasPreviousSecrets() {
		return cipher().secretCount() > 1;
	}

	/** Returns how often a value was not authentic. */
	public long rejected() {
		return this.rejected.get();
	}

	private void reject(ByteString key) {
		long count = this.rejected.incrementAndGet();
		if (this.warnings.tryAcquire()) {
			logger.warn(
					"The value of {} cannot be decrypted ({} so far). It is forged, or its writer has another "
							+ "'kv.encryption.secret'. Sessions and caches take it for absent, and listeners skip it",
					Text.quote(key), count);
		}
	}

	private final class DecryptingListener extends ForwardingListener {

		DecryptingListener(KvWatchListener listener) {
			super(listener);
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			SecretGate gate = ValueEncryption.this.gate;
			if (gate != null) {
				// Wait without a timeout, since a timeout would drop the events.
				Futures.await(gate.verdict().copy());
			}
			List<KvEvent> authentic = new ArrayList<>();
			for (KvEvent event : events) {
				if (event.entry().key().startsWith(FINGERPRINTS)) {
					continue;
				}
				KvEntry entry = event.isDelete() ? event.entry() : decryptOrLog(event.entry());
				if (entry != null) {
					authentic.add(KvEvent.of(event.type(), entry, decryptOrLog(event.previous())));
				}
			}
			if (!authentic.isEmpty()) {
				this.listener.onEvents(authentic);
			}
		}

		/**
		 * Logs an unsupported format instead of throwing, since an exception would also
		 * drop the other events of the batch.
		 */
		private @Nullable KvEntry decryptOrLog(@Nullable KvEntry entry) {
			try {
				return decrypt(entry);
			}
			catch (UnsupportedFormatException ex) {
				logger.error("A listener does not receive a value. {}", ex.getMessage());
				return null;
			}
		}

	}

}
