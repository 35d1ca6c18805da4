package dev.kvserver.test;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts and closes a {@link KvTestServer} in JUnit 5.8 or later, including JUnit 6. With
 * {@code @ExtendWith}, or with {@code @RegisterExtension} on a static field, the tests of
 * a class share one server and its data, as they would share a container. With an
 * instance field, each test instance has its own server, which by default means one
 * server per test. Parameters of the type {@link KvTestServer} are injected. Thread-safe.
 */
public final class KvServerExtension
		implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

	private final SharedServer shared;

	private volatile boolean resets;

	/** Creates an extension for a server with the default settings. */
	public KvServerExtension() {
		this(KvTestServer.builder());
	}

	/**
	 * Creates an extension for a server with other settings.
	 * @param settings the settings, which are copied
	 */
	public KvServerExtension(KvTestServer.Builder settings) {
		this.shared = new SharedServer(settings.settings());
	}

	/**
	 * {@linkplain KvTestServer#reset() Resets} the server before each test. With this
	 * option, tests that share the server must not run in parallel.
	 * @return this
	 */
	public KvServerExtension resetBeforeEach() {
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
	public void beforeAll(ExtensionContext context) {
		this.shared.acquire(context.getUniqueId());
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		this.shared.acquire(context.getUniqueId());
		if (this.resets) {
			server().reset();
		}
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.shared.release(context.getUniqueId());
	}

	@Override
	public void afterAll(ExtensionContext context) {
		this.shared.release(context.getUniqueId());
	}

	@Override
	public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
		return parameter.getParameter().getType() == KvTestServer.class;
	}

	@Override
	public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
		return server();
	}

}
