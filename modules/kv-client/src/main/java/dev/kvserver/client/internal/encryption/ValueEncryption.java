package dev.kvserver.client.internal.encryption;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * The encryption of a client. A value is bound to its key and the client's namespace, so
 * it is invalid anywhere else. Rejected values are counted and logged. Thread-safe.
 */
public final class ValueEncryption {

	/** The maximum number of secrets, which limits the work for a forged value. */
	public static final int SECRETS_MAX = 8;

	/** Limits the prefixes that are checked, since applications can make up more. */
	public static final int PREFIXES_MAX = 100;

	/** The prefix of the keys that have a {@link #checkValue}. */
	public static final ByteString CHECKS = ByteString.copyFromUtf8("secret-checks/");

	private static final int CHARACTERS_MIN = 32;

	private static final int DIFFERENT_CHARACTERS_MIN = 8;

	private static final int LOGGED_KEY_BYTES_MAX = 200;

	private static final Logger logger = LoggerFactory.getLogger(ValueEncryption.class);

	private final ByteString namespace;

	private final Supplier<List<String>> secrets;

	private final Set<ByteString> prefixes = ConcurrentHashMap.newKeySet();

	private final AtomicLong rejected = new AtomicLong();

	private final Throttle warnings = new Throttle(Duration.ofSeconds(10));

	private volatile @Nullable EnvelopeCipher cipher;

	private volatile Consumer<ByteString> prefixCheck = (prefix) -> {
	};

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
		if (stripped.length() < CHARACTERS_MIN || stripped.chars().distinct().count() < DIFFERENT_CHARACTERS_MIN) {
			throw new IllegalArgumentException("A secret needs at least " + CHARACTERS_MIN + " random characters");
		}
		return stripped;
	}

	/** Loads the secrets, so that a mistake shows before the first value. May block. */
	public void requireSecret() {
		cipher();
	}

	/**
	 * Records that the application keeps durable encrypted values below a prefix. May
	 * block, and throws what the check of a new prefix throws.
	 */
	public void addPrefix(ByteString prefix) {
		requireSecret();
		if (this.prefixes.size() < PREFIXES_MAX && !this.prefixes.contains(prefix)) {
			this.prefixCheck.accept(prefix);
			this.prefixes.add(prefix);
		}
	}

	/** Sets the check that further prefixes have to pass. */
	public void checkNewPrefixes(Consumer<ByteString> check) {
		this.prefixCheck = check;
	}

	/**
	 * Returns a text that says that the secrets can read some values as of a revision. It
	 * does not reveal the secrets.
	 */
	public ByteString checkValue(long revision) {
		return ByteString.copyFromUtf8(revision + " " + String.join(" ", cipher().fingerprints()));
	}

	/**
	 * Returns the revision of a check value, or 0 if the bytes are none, or if this
	 * client lacks one of its secrets.
	 */
	public long checkedRevision(ByteString checkValue) {
		List<String> words = List.of(checkValue.toStringUtf8().split(" ", 1 + SECRETS_MAX));
		boolean valid = words.size() > 1 && words.get(0).matches("[1-9][0-9]{0,17}")
				&& cipher().fingerprints().containsAll(words.subList(1, words.size()));
		return valid ? Long.parseLong(words.get(0)) : 0;
	}

	/** Returns the prefixes that were recorded first, without the namespace. */
	public List<ByteString> prefixes() {
		return List.copyOf(this.prefixes);
	}

	/** Whether a value seems to be encrypted in the format that this release writes. */
	public static boolean isEncrypted(KvEntry entry) {
		return EnvelopeCipher.isEnvelope(entry.value());
	}

	private EnvelopeCipher cipher() {
		EnvelopeCipher known = this.cipher;
		if (known == null) {
			List<String> all = this.secrets.get().stream().map(ValueEncryption::requireStrong).distinct().toList();
			if (all.isEmpty() || all.size() > SECRETS_MAX) {
				throw new IllegalStateException("Encrypted values need 1 to " + SECRETS_MAX
						+ " secrets, and this KvClient has " + all.size()
						+ ". Generate one with 'openssl rand -base64 32', and pass it to "
						+ "KvClientBuilder.secrets. Only the auto-configured client uses 'kv.encryption.secret'");
			}
			known = new EnvelopeCipher(all);
			this.cipher = known;
		}
		return known;
	}

	/** Returns the bytes to store at a key. They differ for each call. */
	public ByteString encrypt(ByteString key, ByteString plaintext) {
		return cipher().encrypt(this.namespace.concat(key), plaintext);
	}

	/**
	 * Returns the plaintext, or {@code null} if the value is not authentic.
	 * @throws UnsupportedFormatException if it is authentic, but of an unknown format
	 */
	public @Nullable ByteString decrypt(ByteString key, ByteString value) {
		ByteString plaintext = cipher().decrypt(this.namespace.concat(key), value);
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
		return plaintext.equals(cipher().decryptWithFirstSecret(this.namespace.concat(entry.key()), entry.value()));
	}

	/** Returns a listener that decrypts events, and skips puts that are not authentic. */
	public KvWatchListener decrypting(KvWatchListener listener) {
		return new DecryptingListener(this, listener);
	}

	/** Returns how often a value was not authentic. */
	public long rejected() {
		return this.rejected.get();
	}

	private void reject(ByteString key) {
		long count = this.rejected.incrementAndGet();
		if (this.warnings.tryAcquire()) {
			logger.warn(
					"The value of '{}' cannot be decrypted ({} so far). It is forged, or its writer has another "
							+ "'kv.encryption.secret'. Sessions and caches take it for absent, and listeners skip it",
					TextFormat.escapeBytes(key.substring(0, Math.min(key.size(), LOGGED_KEY_BYTES_MAX))), count);
		}
	}

	private record DecryptingListener(ValueEncryption encryption, KvWatchListener listener) implements KvWatchListener {

		@Override
		public void onEvents(List<KvEvent> events) {
			List<KvEvent> authentic = new ArrayList<>();
			for (KvEvent event : events) {
				if (event.entry().key().startsWith(CHECKS)) {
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

		/** An exception would also drop the other events of the batch. */
		private @Nullable KvEntry decryptOrLog(@Nullable KvEntry entry) {
			try {
				return this.encryption.decrypt(entry);
			}
			catch (UnsupportedFormatException ex) {
				logger.error("A listener does not receive a value. {}", ex.getMessage());
				return null;
			}
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return this.listener.acceptsPartialRevisions();
		}

		@Override
		public long onCompacted(long compactRevision) {
			return this.listener.onCompacted(compactRevision);
		}

		@Override
		public void onFailed(RuntimeException cause) {
			this.listener.onFailed(cause);
		}

	}

}
