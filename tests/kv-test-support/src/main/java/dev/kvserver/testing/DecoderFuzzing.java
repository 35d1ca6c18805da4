package dev.kvserver.testing;

import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The tests of a decoder for bytes from the store. They give it mutations of valid
 * values, with a fixed seed. The full test runs in a JVM of its own with a small heap,
 * and includes values as large as a request.
 */
public abstract class DecoderFuzzing {

	/** The default limit of a request. */
	protected static final int MAX_VALUE_BYTES = 1_500_000;

	private static final int CASES = 2_200;

	private static final int CASES_PER_LARGE_VALUE = 100;

	private static final long[] EXTREMES = { 0, -1, 1, 0x7fff, 2_000_000_000, 100_000_000, Integer.MAX_VALUE,
			Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE };

	/** For subclasses, which need a constructor without parameters. */
	protected DecoderFuzzing() {
	}

	/**
	 * Returns the values that are mutated.
	 * @return valid values, none of them empty
	 */
	protected abstract List<ByteString> samples();

	/**
	 * Returns values that chance would not find. Only the full test uses them.
	 * @return none by default
	 */
	protected Stream<ByteString> attacks() {
		return Stream.empty();
	}

	/**
	 * Returns the size of the largest mutations.
	 * @return by default that of a request
	 */
	protected int largeBytes() {
		return MAX_VALUE_BYTES;
	}

	/**
	 * Decodes a value, and uses the result. It only catches the exceptions that the
	 * decoder is meant to throw.
	 * @param value any bytes
	 */
	protected abstract void decode(ByteString value);

	@Test
	void decoderSurvivesMutations() {
		fuzz(Share.SMALL);
	}

	@Test
	@Tag("integration")
	void decoderSurvivesMutationsInFull() {
		ChildProcess
			.java(DecoderFuzzing.class, "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
					"-XX:+ExitOnOutOfMemoryError")
			.arguments(getClass().getName())
			.run()
			.expect(0);
	}

	/**
	 * Runs the full test.
	 * @param arguments the name of the subclass
	 * @throws ReflectiveOperationException if it cannot be created
	 */
	public static void main(String[] arguments) throws ReflectiveOperationException {
		Constructor<?> constructor = Class.forName(arguments[0]).getDeclaredConstructor();
		constructor.setAccessible(true);
		DecoderFuzzing tests = (DecoderFuzzing) constructor.newInstance();
		tests.attacks().forEach(tests::check);
		tests.fuzz(Share.FULL);
	}

	private void fuzz(Share share) {
		List<ByteString> samples = samples();
		samples.forEach(this::check);
		SplittableRandom random = new SplittableRandom(1);
		for (int i = 0; i < share.of(CASES); i++) {
			ByteString value = samples.get(random.nextInt(samples.size()));
			if (share == Share.FULL && i % CASES_PER_LARGE_VALUE == 0) {
				value = repeatPart(value, largeBytes(), random);
			}
			else {
				for (int left = 1 + random.nextInt(3); left > 0 && !value.isEmpty(); left--) {
					value = mutate(value, random);
				}
			}
			check(value);
		}
	}

	private void check(ByteString value) {
		try {
			decode(value);
		}
		catch (RuntimeException | StackOverflowError ex) {
			byte[] start = value.substring(0, Math.min(value.size(), 500)).toByteArray();
			throw new AssertionError("Failed for " + value.size() + " bytes: " + HexFormat.of().formatHex(start), ex);
		}
	}

	private static ByteString mutate(ByteString value, SplittableRandom random) {
		int at = random.nextInt(value.size());
		long extreme = EXTREMES[random.nextInt(EXTREMES.length)];
		return switch (random.nextInt(8)) {
			case 0 -> value.substring(0, at);
			case 1 -> value.substring(0, at).concat(value.substring(random.nextInt(at, value.size()) + 1));
			case 2 -> repeatPart(value, value.size() + 200, random);
			case 3 -> overwrite(value, at, ByteBuffer.allocate(Integer.BYTES).putInt((int) extreme).array());
			case 4 -> overwrite(value, at, ByteBuffer.allocate(Long.BYTES).putLong(extreme).array());
			case 5 -> value.substring(0, at).concat(text(Long.toString(extreme))).concat(value.substring(at));
			case 6 -> overwrite(value, at, new byte[] { value.byteAt(random.nextInt(value.size())) });
			default -> overwrite(value, at, new byte[] { (byte) random.nextInt() });
		};
	}

	private static ByteString overwrite(ByteString value, int at, byte[] bytes) {
		ByteString rest = value.substring(Math.min(value.size(), at + bytes.length));
		return value.substring(0, at).concat(ByteString.copyFrom(bytes)).concat(rest);
	}

	/** Makes lists long and structures deep. */
	private static ByteString repeatPart(ByteString value, int size, SplittableRandom random) {
		int at = random.nextInt(value.size());
		int length = 1 + random.nextInt(Math.min(12, value.size() - at));
		byte[] repeated = new byte[Math.max(0, size - value.size()) / length * length];
		for (int i = 0; i < repeated.length; i++) {
			repeated[i] = value.byteAt(at + i % length);
		}
		return value.substring(0, at).concat(ByteString.copyFrom(repeated)).concat(value.substring(at));
	}

	/**
	 * Encodes a text.
	 * @param text the text
	 * @return its bytes in UTF-8
	 */
	protected static ByteString text(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
