package dev.kvserver.jdbc;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.api.KvStore;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.DatabaseProxy;
import dev.kvserver.testing.DatabaseServer;

import static java.util.Objects.requireNonNull;

/**
 * Servers in this JVM that share a new database. Each reaches it through its own proxy.
 */
final class Instances implements AutoCloseable {

	static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final DatabaseServer server;

	private final String database;

	private final Map<KvServer, DatabaseProxy> proxies = new ConcurrentHashMap<>();

	private final List<HikariDataSource> pools = new CopyOnWriteArrayList<>();

	private Consumer<HikariConfig> poolSettings = (config) -> {
	};

	private Function<HikariConfig, HikariDataSource> dataSources = StorePool::new;

	private int port;

	private UnaryOperator<String> urls = UnaryOperator.identity();

	Instances(DatabaseServer server) {
		this.server = server;
		this.database = server.createDatabase();
		this.port = server.port();
	}

	String database() {
		return this.database;
	}

	/** Makes all instances use another port of the database. */
	void redirect(int target) {
		this.port = target;
		this.proxies.values().forEach((proxy) -> proxy.redirect(target));
	}

	/** Changes the URLs of later instances. */
	void rewriteUrls(UnaryOperator<String> change) {
		this.urls = change;
	}

	/** Changes the settings from which the pools of later instances are made. */
	void configurePools(Consumer<HikariConfig> change) {
		this.poolSettings = change;
	}

	/** Gives later instances another kind of pool. */
	void useDataSources(Function<HikariConfig, HikariDataSource> factory) {
		this.dataSources = factory;
	}

	KvServer start() {
		return start((database, options) -> {
		});
	}

	KvServer start(BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> customizer) {
		return start(customizer, KvServer::open);
	}

	KvServer start(BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> customizer,
			Function<KvServerOptions, KvServer> opener) {
		DatabaseProxy proxy = new DatabaseProxy(this.port);
		HikariConfig config = new HikariConfig();
		config.setJdbcUrl(this.urls.apply(this.server.url(this.database, proxy.port())));
		config.setUsername(DatabaseServer.USER);
		config.setPassword(DatabaseServer.PASSWORD);
		this.poolSettings.accept(config);
		HikariDataSource pool = this.dataSources.apply(config);
		this.pools.add(pool);
		JdbcDatabase.Builder database = JdbcDatabase.builder(pool);
		KvServerOptions.Builder options = KvServerOptions.builder()
			.name("instance-" + proxy.port())
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.build());
		// A restore is only valid together with a database.
		customizer.accept(database, options.store(StoreOptions.builder().database(database.build()).build()));
		try {
			KvServer started = opener
				.apply(options.store(options.build().store().toBuilder().database(database.build()).build()).build());
			this.proxies.put(started, proxy);
			return started;
		}
		catch (RuntimeException ex) {
			pool.close();
			proxy.close();
			throw ex;
		}
	}

	DatabaseProxy network(KvServer instance) {
		return requireNonNull(this.proxies.get(instance));
	}

	long number(String query) {
		return this.server.number(this.database, query);
	}

	void execute(String... statements) {
		this.server.execute(this.database, statements);
	}

	static long put(KvServer instance, String key, String value) {
		return instance.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	/** Returns an empty key-value pair if the key does not exist. */
	static KeyValue get(KvServer instance, String key) {
		RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		return join(instance.store().range(request)).getKvsList()
			.stream()
			.findFirst()
			.orElse(KeyValue.getDefaultInstance());
	}

	static String value(KvServer instance, String key) {
		return get(instance, key).getValue().toStringUtf8();
	}

	static <T> T join(CompletableFuture<T> call) {
		return KvStore.await(call, TIMEOUT);
	}

	static long grant(KvServer instance, long seconds) {
		return join(instance.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build())).getID();
	}

	/** Returns the sum of a metric. */
	static double metric(KvServer instance, String name) {
		return requireNonNull(instance.metric(name)).samples().stream().mapToDouble(MetricSample::value).sum();
	}

	@Override
	public void close() {
		this.proxies.forEach((instance, proxy) -> {
			proxy.thaw();
			instance.close();
		});
		this.pools.forEach(HikariDataSource::close);
		this.proxies.values().forEach(DatabaseProxy::close);
	}

}
