package dev.kvserver.testing;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Adds the end of a test's output to its failure, since the build writes all output to
 * files. JUnit registers it for all tests.
 */
public final class FailureOutput implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

	private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(FailureOutput.class);

	private static final Tail TAIL = new Tail();

	static {
		System.setOut(TAIL.copying(System.out));
		System.setErr(TAIL.copying(System.err));
	}

	@Override
	public void beforeAll(ExtensionContext context) {
		beforeEach(context);
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		context.getStore(NAMESPACE).put(TAIL, TAIL.position());
	}

	@Override
	public void afterEach(ExtensionContext context) {
		context.getExecutionException().ifPresent((failure) -> {
			String output = TAIL.since(context.getStore(NAMESPACE).getOrDefault(TAIL, Long.class, 0L));
			if (!output.isEmpty()) {
				failure.addSuppressed(new Output(output));
			}
		});
	}

	@Override
	public void afterAll(ExtensionContext context) {
		afterEach(context);
	}

	/** The last bytes of the output. Thread-safe. */
	private static final class Tail {

		private final byte[] ring = new byte[16 << 10];

		private long position;

		PrintStream copying(PrintStream target) {
			return new PrintStream(new OutputStream() {

				@Override
				public void write(int value) {
					write(new byte[] { (byte) value }, 0, 1);
				}

				@Override
				public void write(byte[] bytes, int offset, int length) {
					add(bytes, offset, length);
					target.write(bytes, offset, length);
				}

			});
		}

		private synchronized void add(byte[] bytes, int offset, int length) {
			for (int i = 0; i < length; i++) {
				this.ring[(int) (this.position++ % this.ring.length)] = bytes[offset + i];
			}
		}

		synchronized long position() {
			return this.position;
		}

		synchronized String since(long begin) {
			byte[] bytes = new byte[(int) Math.min(this.ring.length, this.position - begin)];
			for (int i = 0; i < bytes.length; i++) {
				bytes[i] = this.ring[(int) ((this.position - bytes.length + i) % this.ring.length)];
			}
			return new String(bytes, Charset.defaultCharset());
		}

	}

	private static final class Output extends Exception {

		private static final long serialVersionUID = 1L;

		Output(String text) {
			super("The end of the test's output, of which target/surefire-reports has all:\n" + text, null, false,
					false);
		}

	}

}
