package dev.kvserver.test;

import org.junit.rules.TestRule;
import org.junit.runner.Description;
import org.junit.runners.model.Statement;

/**
 * Starts and closes a {@link KvTestServer} in JUnit 4. With {@code @ClassRule}, the tests
 * of a class share one server and its data. With {@code @Rule}, each test has its own
 * server. For {@link #resetBeforeEach()}, put both annotations on the static field, since
 * JUnit does not notify a class rule about individual tests. Thread-safe.
 */
public final class KvServerRule implements TestRule {

	private final SharedServer shared;

	private volatile boolean resets;

	/** Creates a rule for a server with the default settings. */
	public KvServerRule() {
		this(KvTestServer.builder());
	}

	/**
	 * Creates a rule for a server with other settings.
	 * @param settings the settings, which are copied
	 */
	public KvServerRule(KvTestServer.Builder settings) {
		this.shared = new SharedServer(settings.settings());
	}

	/**
	 * {@linkplain KvTestServer#reset() Resets} the server before each test. With this
	 * option, tests that share the server must not run in parallel.
	 * @return this
	 */
	public KvServerRule resetBeforeEach() {
		this.resets = true;
		return this;
	}

	/**
	 * Returns the server, and starts it if JUnit has not done so yet.
	 * @return the running server
	 */
	public KvTestServer server() {
		return this.shared.get();
	}

	/**
	 * Returns the {@linkplain KvTestServer#endpoint() URL} of the {@link #server()}.
	 * @return the URL for clients
	 */
	public String endpoint() {
		return server().endpoint();
	}

	@Override
	public Statement apply(Statement base, Description description) {
		return new Statement() {

			@Override
			public void evaluate() throws Throwable {
				try {
					KvServerRule.this.shared.acquire(this);
					if (KvServerRule.this.resets && description.isTest()) {
						server().reset();
					}
					base.evaluate();
				}
				finally {
					KvServerRule.this.shared.release(this);
				}
			}

		};
	}

}
