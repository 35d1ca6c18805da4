package dev.kvserver.jdbc;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.TcpProxy;

import static java.util.Objects.requireNonNull;

/**
 * A new database, with a pool and a proxy for each instance that uses it.
 */
final class SharedDatabase implements AutoCloseable {

	private final DatabaseServer server;

	private final String database;

	private final Map<KvDatabase, TcpProxy> proxies = new ConcurrentHashMap<>();

	private final List<HikariDataSource> pools = new CopyOnWriteArrayList<>();

	private Consumer<HikariConfig> poolSettings = (config) -> {
	};

	private Function<HikariConfig, HikariDataSource> dataSources = StorePool::new;

	private int port;

	private UnaryOperator<String> urls = UnaryOperator.identity();

	SharedDatabase(DatabaseServer server) {
		this.server = server;
		this.database = server.createDatabase();
		this.port = server.port();
	}

	String name() {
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

	KvServerOptions.Builder instance() {
		return instance((database, options) -> {
		});
	}

	/** Returns the options of a further instance. */
	KvServerOptions.Builder instance(BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> customizer) {
		TcpProxy proxy = new TcpProxy(this.port);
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
			.port(Loopback.PORT);
		// A restore is only valid together with a database.
		customizer.accept(database, options.store(StoreOptions.builder().database(database.build()).build()));
		KvDatabase built = database.build();
		this.proxies.put(built, proxy);
		return options.store(options.build().store().toBuilder().database(built).build());
	}

	TcpProxy network(KvServer instance) {
		return requireNonNull(this.proxies.get(requireNonNull(instance.options().store().database())));
	}

	long number(String query) {
		return this.server.number(this.database, query);
	}

	void execute(String... statements) {
		this.server.execute(this.database, statements);
	}

	void thaw() {
		this.proxies.values().forEach(TcpProxy::release);
	}

	@Override
	public void close() {
		this.pools.forEach(HikariDataSource::close);
		this.proxies.values().forEach(TcpProxy::close);
	}

}
