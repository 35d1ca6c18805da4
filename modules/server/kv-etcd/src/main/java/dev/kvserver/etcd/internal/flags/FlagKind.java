package dev.kvserver.etcd.internal.flags;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoDuration;
import dev.kvserver.server.internal.shared.flags.GoText;

/**
 * The flag types. Each type defines the value's syntax, which follows Go, and its Java
 * type.
 */
public enum FlagKind {

	/** Any text, read as a {@link String}. */
	TEXT("string"),
	/** Comma-separated texts, read as a {@link List} in the same order. */
	TEXTS("[]string"),
	/** Comma-separated texts, read as a sorted {@link List} without duplicates. */
	NAMES("[]string"),
	/** A boolean, read as a {@link Boolean}. */
	BOOLEAN("bool"),
	/** An integer, read as a {@link Long}. */
	INT("int"),
	/** An integer, read as a {@link Long}. */
	INT64("int64"),
	/** An unsigned integer, read as a {@link Long} of at most {@link Long#MAX_VALUE}. */
	UINT("uint"),
	/** An unsigned integer, read as a {@link Long} of at most {@link Long#MAX_VALUE}. */
	UINT64("uint64"),
	/** An unsigned integer of 32 bits, read as a {@link Long}. */
	UINT32("uint32"),
	/** A duration, read as a {@link Duration}. */
	DURATION("time.Duration"),
	/** Comma-separated URLs, read as a sorted {@link List} of {@link EtcdUrl}. */
	URLS("string"),
	/** Comma-separated origins or {@code *}, read as a {@link List} of texts. */
	ORIGINS("string"),
	/** Feature gates, read as {@link FeatureGates}. */
	GATES("string");

	/** Unlike etcd's URLs, an origin may lack the port, and end with a slash. */
	private static final Pattern ORIGIN = Pattern.compile("\\*|(?i)https?://([\\w.-]+|\\[[0-9a-f:]+])(:\\d+)?/?");

	private final String goType;

	FlagKind(String goType) {
		this.goType = goType;
	}

	/** The type in etcd, which is part of its errors for configuration files. */
	public String goType() {
		return this.goType;
	}

	/**
	 * Parses a value.
	 * @param text the value on the command line or in the environment variable
	 * @return the value, of the type of the kind
	 * @throws FlagException if the value is invalid
	 */
	Object read(String text) throws FlagException {
		return switch (this) {
			case TEXT -> text;
			case TEXTS -> split(text);
			case NAMES -> List.copyOf(new TreeSet<>(split(text)));
			case BOOLEAN -> bool(text);
			case INT, INT64 -> number(text, true, Long.SIZE);
			case UINT, UINT64 -> number(text, false, Long.SIZE);
			case UINT32 -> number(text, false, Integer.SIZE);
			case DURATION -> duration(text);
			case URLS -> text.isEmpty() ? List.of() : EtcdUrl.parseAll(text);
			case ORIGINS -> origins(text);
			case GATES -> FeatureGates.parse(text);
		};
	}

	private static List<String> split(String text) {
		return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
	}

	private static List<String> origins(String text) throws FlagException {
		List<String> origins = new ArrayList<>();
		for (String part : split(text)) {
			String origin = part.strip();
			origins.add(ORIGIN.matcher(origin).matches() ? origin : EtcdUrl.parse(origin).text());
		}
		return List.copyOf(origins);
	}

	/** Parses a boolean as Go does. */
	static boolean bool(String text) throws FlagException {
		return switch (text) {
			case "1", "t", "T", "true", "TRUE", "True" -> true;
			case "0", "f", "F", "false", "FALSE", "False" -> false;
			default -> throw new FlagException("parse error");
		};
	}

	/** Parses an integer whose type has the given number of bits, including the sign. */
	private Long number(String text, boolean signed, int bits) throws FlagException {
		// etcd parses UINT32 itself, and its errors have more details than Go's.
		String details = (this == UINT32) ? "strconv.ParseUint: parsing " + GoText.quote(text) + ": " : "";
		try {
			BigInteger number = GoNumber.value(text, signed);
			// bitLength() does not include the sign.
			if (number.bitLength() > (signed ? bits - 1 : bits)) {
				throw new FlagException(details + "value out of range");
			}
			return number.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
		}
		catch (NumberFormatException ex) {
			throw new FlagException((this == UINT32) ? details + "invalid syntax" : "parse error");
		}
	}

	private static Duration duration(String text) throws FlagException {
		try {
			return GoDuration.parse(text);
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("parse error");
		}
	}

}
