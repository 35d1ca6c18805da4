package dev.kvserver.spring.boot.test;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.ClockType;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import static java.util.Objects.requireNonNull;

/**
 * JUnit extension with an in-memory server for tests without Spring. With
 * {@code @ExtendWith(KvServerExtension.class)}, or as a static field, the methods of a
 * class share one server, which is reset before each method. With an instance field, each
 * method has its own server, and methods can run in parallel.
 * <p>
 * Parameters of type {@link TestKv}, {@link KvClient}, {@link KvStore} and
 * {@link KvServer} are injected, and the URL of the server as
 * {@link KvEndpoint @KvEndpoint} {@code String}.
 */
public final class KvServerExtension
		implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {

	private static final ExtensionContext.Namespace STORE = ExtensionContext.Namespace.create(KvServerExtension.class);

	private static final Map<Class<?>, Function<TestServer, Object>> PARAMETERS = Map.of(TestKv.class, TestServer::kv,
			KvClient.class, TestServer::client, KvServer.class, TestServer::server, KvStore.class,
			(open) -> open.kv().store(), String.class, (open) -> open.kv().endpoint());

	private final Builder settings;

	/** The server of the class, or of the method if this is a field of the instance. */
	private volatile @Nullable TestServer server;

	/**
	 * Creates an extension with the defaults of {@link AutoConfigureTestKv}, and a port.
	 */
	public KvServerExtension() {
		this(builder());
	}

	private KvServerExtension(Builder settings) {
		this.settings = settings;
	}

	/**
	 * Creates an extension with other settings.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The controls of the server.
	 * @return the controls
	 * @throws IllegalStateException if no test is running
	 */
	public TestKv kv() {
		return running().kv();
	}

	/**
	 * The embedded store, including injected faults.
	 * @return the store
	 * @throws IllegalStateException if no test is running
	 */
	public KvStore store() {
		return running().kv().store();
	}

	/**
	 * A client of that store. Its leases use the server's clock.
	 * @return the client
	 * @throws IllegalStateException if no test is running
	 */
	public KvClient client() {
		return running().client();
	}

	/**
	 * The URL of the server, for clients of etcd.
	 * @return the URL
	 * @throws IllegalStateException if no test is running, or there is no port
	 */
	public String endpoint() {
		return running().kv().endpoint();
	}

	private TestServer running() {
		TestServer current = this.server;
		if (current == null) {
			throw new IllegalStateException("The server is only available during tests");
		}
		return current;
	}

	@Override
	public void beforeAll(ExtensionContext context) {
		TestServer opened = open(context);
		if (this.settings.reset == Reset.BEFORE_CLASS) {
			opened.kv().reset();
		}
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		TestKv kv = open(context).kv();
		kv.begin(this.settings.reset == Reset.BEFORE_EACH, context.getRequiredTestClass(),
				context.getRequiredTestMethod());
		kv.awaitReady();
	}

	@Override
	public void afterEach(ExtensionContext context) {
		running().kv().end();
	}

	/**
	 * Returns the server of this context or of a parent, or a new one, which JUnit
	 * closes.
	 */
	private TestServer open(ExtensionContext context) {
		TestServer opened = context.getStore(STORE)
			.computeIfAbsent(this, (key) -> TestServer.open(this.settings.transport, this.settings.clock,
					this.settings.namespace, this.settings.options), TestServer.class);
		this.server = opened;
		return opened;
	}

	@Override
	public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
		Class<?> type = parameter.getParameter().getType();
		return PARAMETERS.containsKey(type) && (type != String.class || parameter.isAnnotated(KvEndpoint.class));
	}

	@Override
	public Object resolveParameter(ParameterContext context, ExtensionContext extensionContext) {
		return requireNonNull(PARAMETERS.get(context.getParameter().getType())).apply(open(extensionContext));
	}

	/** Builder for the settings. Not thread-safe. */
	public static final class Builder {

		private Transport transport = Transport.RANDOM_PORT;

		private Reset reset = Reset.BEFORE_EACH;

		private ClockType clock = ClockType.VIRTUAL;

		private Namespace namespace = Namespace.SHARED;

		private Consumer<KvServerOptions.Builder> options = (builder) -> {
		};

		private Builder() {
		}

		/**
		 * See {@link AutoConfigureTestKv#transport()}.
		 * @param value the transport; {@code RANDOM_PORT} by default
		 * @return this
		 */
		public Builder transport(Transport value) {
			this.transport = value;
			return this;
		}

		/**
		 * See {@link AutoConfigureTestKv#reset()}.
		 * @param value the time of the reset
		 * @return this
		 */
		public Builder reset(Reset value) {
			this.reset = value;
			return this;
		}

		/**
		 * See {@link AutoConfigureTestKv#clock()}.
		 * @param value the clock
		 * @return this
		 */
		public Builder clock(ClockType value) {
			this.clock = value;
			return this;
		}

		/**
		 * See {@link AutoConfigureTestKv#namespace()}.
		 * @param value the namespace
		 * @return this
		 */
		public Builder namespace(Namespace value) {
			this.namespace = value;
			return this;
		}

		/**
		 * Sets options of the server.
		 * @param customizer changes the options before a server is created
		 * @return this
		 */
		public Builder options(Consumer<KvServerOptions.Builder> customizer) {
			this.options = customizer;
			return this;
		}

		/**
		 * Creates the extension.
		 * @return the extension, to be registered with JUnit
		 */
		public KvServerExtension build() {
			return new KvServerExtension(this);
		}

	}

}
