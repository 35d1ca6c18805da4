package dev.kvserver.server.internal.shared.crypto;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import com.google.common.primitives.Bytes;

/**
 * Encodes ASN.1 values in DER: a tag, the length and the content. It supports the types
 * that keys and certificates consist of, up to 65,535 bytes.
 */
public final class Der {

	static final int INTEGER = 0x02;

	private static final int BIT_STRING = 0x03;

	static final int OCTET_STRING = 0x04;

	private static final int OBJECT_IDENTIFIER = 0x06;

	private static final int UTF8_STRING = 0x0c;

	private static final int UTC_TIME = 0x17;

	private static final int GENERALIZED_TIME = 0x18;

	static final int SEQUENCE = 0x30;

	private static final int SET = 0x31;

	/**
	 * Before this time, certificates must use two digits for the year, afterwards four.
	 */
	private static final Instant YEAR_2050 = Instant.parse("2050-01-01T00:00:00Z");

	private static final DateTimeFormatter UTC = formatter("yyMMddHHmmss'Z'");

	private static final DateTimeFormatter GENERALIZED = formatter("yyyyMMddHHmmss'Z'");

	private Der() {
	}

	public static byte[] sequence(byte[]... values) {
		return value(SEQUENCE, Bytes.concat(values));
	}

	public static byte[] set(byte[]... values) {
		return value(SET, Bytes.concat(values));
	}

	public static byte[] integer(BigInteger number) {
		return value(INTEGER, number.toByteArray());
	}

	public static byte[] utf8(String text) {
		return value(UTF8_STRING, text.getBytes(StandardCharsets.UTF_8));
	}

	public static byte[] time(Instant time) {
		boolean early = time.isBefore(YEAR_2050);
		String text = (early ? UTC : GENERALIZED).format(time);
		return value(early ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
	}

	private static DateTimeFormatter formatter(String pattern) {
		return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
	}

	public static byte[] octets(byte[] content) {
		return value(OCTET_STRING, content);
	}

	/** Encodes a bit string without unused bits. */
	public static byte[] bits(byte[] content) {
		return value(BIT_STRING, Bytes.concat(new byte[1], content));
	}

	/**
	 * Encodes an object identifier.
	 * @param numbers the numbers, each below 2,097,152
	 */
	public static byte[] identifier(int... numbers) {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		bytes.write(40 * numbers[0] + numbers[1]);
		for (int i = 2; i < numbers.length; i++) {
			if (numbers[i] > 0x3fff) {
				bytes.write(0x80 | (numbers[i] >> 14));
			}
			if (numbers[i] > 0x7f) {
				bytes.write(0x80 | (numbers[i] >> 7));
			}
			bytes.write(numbers[i] & 0x7f);
		}
		return value(OBJECT_IDENTIFIER, bytes.toByteArray());
	}

	/** Encodes a value with any tag, such as a context-specific one. */
	public static byte[] value(int tag, byte[] content) {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		bytes.write(tag);
		int length = content.length;
		if (length > 0xff) {
			bytes.write(0x82);
			bytes.write(length >> 8);
		}
		else if (length > 0x7f) {
			bytes.write(0x81);
		}
		bytes.write(length);
		bytes.writeBytes(content);
		return bytes.toByteArray();
	}

}
