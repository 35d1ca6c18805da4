package dev.kvserver.server.internal.service.quota;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Text;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The prefixes that have a quota, the size of each quota, and how much of it is used.
 * Immutable.
 */
public final class PrefixQuotas {

	/**
	 * What each key counts besides its name and its value, for its place in the index.
	 */
	static final long BYTES_PER_KEY = 256;

	private static final Logger logger = LimitedLogger.getLogger(PrefixQuotas.class);

	/** Followed by a prefix, this is the key that overrides the quota of that prefix. */
	private static final ByteString OVERRIDES = ByteString.copyFromUtf8("quotas/");

	private static final Pattern SIZE = Pattern.compile("\\s*(\\d{1,18})\\s*(?:([KMGT])(?:B|iB?)|B)?\\s*");

	private static final String UNITS = "KMGT";

	/** A longer value is not a size, and is not read. */
	private static final int MAX_SIZE_BYTES = 64;

	/** A client chooses the name in the place of a star, so it can be very long. */
	private static final int MAX_SHOWN_BYTES = 256;

	/** If several rules match the same prefix, the first one applies. */
	private final List<Rule> rules;

	/** Creates the quotas from patterns and their sizes, as the options have them. */
	public PrefixQuotas(Map<String, Long> bytesByPattern) {
		this.rules = bytesByPattern.entrySet()
			.stream()
			.map((entry) -> new Rule(PrefixPattern.parse(entry.getKey()), entry.getValue()))
			.sorted(Comparator.comparingInt((Rule rule) -> rule.pattern().stars()).thenComparingLong(Rule::bytes))
			.toList();
	}

	/** Whether no quota is configured. */
	public boolean isEmpty() {
		return this.rules.isEmpty();
	}

	/** Returns the prefixes of a key that have a quota. */
	Set<ByteString> prefixesOf(ByteString key) {
		Set<ByteString> prefixes = new HashSet<>();
		for (Rule rule : this.rules) {
			ByteString prefix = rule.pattern().prefixOf(key);
			if (prefix != null) {
				prefixes.add(prefix);
			}
		}
		return prefixes;
	}

	/** Returns the quota of a prefix that has one. Can read a value of the store. */
	long limitBytes(TxnRead state, ByteString prefix) {
		ByteString key = OVERRIDES.concat(prefix);
		KeyIndex override = state.find(Bytes.of(key));
		if (override != null) {
			Long bytes = (override.valueBytes() <= MAX_SIZE_BYTES)
					? parseSize(state.keyValue(override).getValue().toStringUtf8()) : null;
			if (bytes != null) {
				return bytes;
			}
			logger.warn("The key {} is ignored, since its value is not a size. "
					+ "Use a whole number with the unit B, KB, MB or GB, such as 20MB", quote(key));
		}
		return ruleOf(prefix).bytes();
	}

	private static @Nullable Long parseSize(String text) {
		Matcher size = SIZE.matcher(text);
		if (!size.matches()) {
			return null;
		}
		long number = Long.parseLong(size.group(1));
		long unitBytes = (size.group(2) != null) ? Math.powExact(1024L, UNITS.indexOf(size.group(2)) + 1) : 1;
		return LongMath.saturatedMultiply(number, unitBytes);
	}

	private Rule ruleOf(ByteString prefix) {
		for (Rule rule : this.rules) {
			if (prefix.equals(rule.pattern().prefixOf(prefix))) {
				return rule;
			}
		}
		throw new IllegalArgumentException(quote(prefix) + " has no quota");
	}

	/** Returns what the keys with a prefix count against its quota. */
	static long usedBytes(StoreView view, ByteString prefix) {
		KeyRange range = KeyRange.prefix(Bytes.of(prefix));
		return view.dataBytes(range) + view.count(range) * BYTES_PER_KEY;
	}

	/** Visits each prefix that has a quota and keys. Can block on the disk. */
	public void forEachUse(MvccStore store, Consumer<Use> visitor) {
		StoreView view = store.view();
		for (Rule rule : this.rules) {
			rule.pattern().forEachMatch(view, (prefix) -> {
				if (ruleOf(prefix).equals(rule)) {
					long limitBytes = store.read((state) -> limitBytes(state, prefix));
					visitor.accept(new Use(shortened(prefix), usedBytes(view, prefix), limitBytes));
				}
			});
		}
	}

	/** Returns a key or a prefix as a text for a message. */
	static String quote(ByteString key) {
		return Text.quote(shortened(key), "\"");
	}

	private static ByteString shortened(ByteString key) {
		return key.substring(0, Math.min(key.size(), MAX_SHOWN_BYTES));
	}

	/**
	 * How much of its quota a prefix uses.
	 *
	 * @param prefix the first 256 bytes of the prefix
	 * @param usedBytes what its keys count, which can exceed the quota
	 * @param limitBytes its quota, which can be 0
	 */
	public record Use(ByteString prefix, long usedBytes, long limitBytes) {
	}

	private record Rule(PrefixPattern pattern, long bytes) {
	}

}
