package dev.kvserver.spring.boot.jdbc;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import com.google.common.base.Throwables;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.options.DatabaseStarter;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which database the properties and beans of an application lead to. None is there. */
class DatabaseChoiceTests {

	private static final String SHOP = "jdbc:postgresql://db/shop";

	private static final String OWN = "jdbc:postgresql://own/kv";

	private static final String OWN_URL = "kv.server.store.jdbc.url=" + OWN;

	private final ApplicationContextRunner withoutSql = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvJdbcAutoConfiguration.class))
		.withPropertyValues("spring.application.name=shop", "spring.datasource.url=" + SHOP);

	private final ApplicationContextRunner withSql = this.withoutSql
		.withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class));

	@Test
	void optionsWithoutADatabaseFailTheStartUnlessTheTypeAgrees() {
		ApplicationContextRunner server = this.withSql
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));
		StoreOptions quotaOnly = StoreOptions.builder().quotaBytes(5 << 20).build();
		for (ApplicationContextRunner each : List.of(server.withBean(StoreOptions.class, () -> quotaOnly),
				server.withBean(KvServerOptions.class, () -> KvServerOptions.builder().store(quotaOnly).build()))) {
			each.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("in memory", "'kv-spring-boot-starter-jdbc' asks for a database"));
			each.withPropertyValues("kv.server.store.type=memory").run((context) -> assertThat(context).hasNotFailed());
		}
	}

	@Test
	void optionsOnAnotherDatabaseFailTheStartAndSayWhereTheDataIs() {
		StoreOptions store = StoreOptions.builder().database(JdbcDatabase.builder(pool(SHOP)).build()).build();
		for (String property : List.of(OWN_URL, "kv.server.store.jdbc.table-prefix=shop_")) {
			this.withSql.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class))
				.withBean(StoreOptions.class, () -> store)
				.withPropertyValues(property)
				.run((context) -> assertThat(context).getFailure()
					.rootCause()
					.hasMessageContainingAll(property.replace("=", "' is '"), "remove the property"));
		}
		this.withSql.withBean(StoreOptions.class, () -> store)
			.withPropertyValues("kv.server.store.jdbc.url=" + SHOP + "?ssl=true")
			.run((context) -> assertThat(contradiction(context)).isNull());
		this.withSql.withUserConfiguration(Qualified.class)
			.withPropertyValues("kv.server.store.jdbc.url=jdbc:postgresql://ignored/kv")
			.run((context) -> assertThat(contradiction(context)).isNull());
	}

	private static @Nullable String contradiction(ApplicationContext context) {
		return context.getBean(DatabaseStarter.class)
			.contradiction(requireNonNull(context.getBean(StoreOptions.class).database()));
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.datasource.url=jdbc:h2:./shop", "kv.server.store.jdbc.url=jdbc:h2:mem:shop",
			"kv.server.store.jdbc.url=jdbc:hsqldb:file:shop", "kv.server.store.jdbc.url=jdbc:derby:memory:shop" })
	void embeddedDatabaseInAFileOrOfTheStoreAloneFailsTheStart(String url) {
		for (ApplicationContextRunner runner : List.of(this.withSql, this.withoutSql)) {
			assertRefused(runner.withPropertyValues(url), "'kv.server.store.type=memory' in a profile");
			runner.withPropertyValues(url, "kv.server.store.type=memory")
				.run((context) -> assertThat(options(context).store().isDurable()).isFalse());
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void applicationWithItsRowsInMemoryNeedsNoSettingThatProductionWouldInherit(CapturedOutput output) {
		for (ApplicationContextRunner runner : List.of(this.withSql.withPropertyValues("spring.datasource.url="),
				this.withoutSql.withPropertyValues("spring.datasource.url=jdbc:h2:mem:shop"))) {
			runner
				.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
						KvClientAutoConfiguration.class, KvTemplateAutoConfiguration.class))
				.withBean(Seats.class)
				.run((context) -> {
					KvValues<String> seats = context.getBean(Seats.class).kv().values("seats/", String.class);
					seats.put("A1", "ada");
					assertThat(seats.get("A1")).isEqualTo("ada");
					assertThat(context.getBean(StoreOptions.class).isDurable()).isFalse();
				});
			assertAddress(runner.withPropertyValues("spring.datasource.url=" + SHOP), SHOP);
			assertRefused(runner.withPropertyValues("KUBERNETES_SERVICE_HOST=cluster"), "Set 'spring.datasource.url'");
		}
		assertThat(output).contains("The KV store is in memory, like the application's database");
	}

	@Test
	void storeIsOnlyInMemoryIfEachDataSourceIs() {
		ApplicationContextRunner batch = this.withSql.withPropertyValues("spring.datasource.url=jdbc:h2:mem:batch");
		IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
		router.setDefaultTargetDataSource(pool("jdbc:h2:mem:default"));
		router.setTargetDataSources(Map.of("ISOLATION_SERIALIZABLE", pool(SHOP)));
		for (DataSource rows : List.of(pool(SHOP), new LazyConnectionDataSourceProxy(pool(SHOP)), router)) {
			assertRefused(withSecond(batch, rows), "the DataSource 'rows'");
			assertAddress(withSecond(batch, rows).withPropertyValues(OWN_URL), OWN);
		}
		withSecond(batch, pool("jdbc:h2:mem:rows"))
			.run((context) -> assertThat(options(context).store().isDurable()).isFalse());
	}

	private static ApplicationContextRunner withSecond(ApplicationContextRunner runner, DataSource rows) {
		return runner.withBean("rows", DataSource.class, () -> rows,
				(bean) -> ((AbstractBeanDefinition) bean).setDefaultCandidate(false));
	}

	@Test
	void aPostProcessorComputesOnlyTheQuota() {
		this.withSql.withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {

			@Override
			public Object postProcessAfterInitialization(Object bean, String name) {
				return (bean instanceof StoreOptions store) ? store.toBuilder().quotaBytes(5 << 20).build() : bean;
			}

		}).run((context) -> {
			assertThat(database(context).address()).isEqualTo(SHOP);
			assertThat(options(context).store().quotaBytes()).isEqualTo(5 << 20);
		});
	}

	@Test
	void theApplicationsPoolIsFollowedButNeitherStartedNorReplaced() {
		this.withSql.run((context) -> {
			assertThat(database(context).address()).isEqualTo(SHOP);
			assertThat(context).hasSingleBean(DataSource.class);
			assertThat(context.getBean(HikariDataSource.class).isRunning()).isFalse();
		});
	}

	@Test
	void hikariAndConnectionDetailsOverrideTheUrl() {
		for (ApplicationContextRunner runner : List.of(this.withSql, this.withoutSql)) {
			assertAddress(runner.withPropertyValues("spring.datasource.hikari.jdbc-url=" + OWN), OWN);
			assertAddress(runner.withBean(Login.class, () -> new Login(OWN, "c", "d")), OWN);
		}
	}

	@Test
	void theBeanOverridesThePropertiesAlsoBehindWrappers() {
		DataSource pool = pool(OWN);
		for (DataSource bean : List.of(pool, new LazyConnectionDataSourceProxy(pool), observed(pool),
				observed(new TransactionAwareDataSourceProxy(observed(pool))),
				(DataSource) new ProxyFactory(pool).getProxy())) {
			assertAddress(this.withSql.withBean(DataSource.class, () -> bean), OWN);
		}
	}

	@Test
	void whatCannotBeFollowedNamesTwoRemediesThatWork() {
		UserCredentialsDataSourceAdapter adapter = new UserCredentialsDataSourceAdapter();
		adapter.setTargetDataSource(pool(SHOP));
		HikariDataSource jndi = new HikariDataSource();
		jndi.setDataSourceJNDI("shop");
		HikariDataSource subclass = new HikariDataSource() {
			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				connection.setSchema("staging");
				return connection;
			}
		};
		subclass.setJdbcUrl(SHOP);
		for (DataSource bean : List.of(router(SHOP), router("jdbc:h2:mem:shop"), observed(router(SHOP)),
				new LazyConnectionDataSourceProxy(router(SHOP)), adapter, jndi, subclass,
				JdbcConnectionPool.create("jdbc:h2:tcp://db/shop", "", ""),
				new SingleConnectionDataSource(SHOP, true))) {
			ApplicationContextRunner runner = this.withSql.withBean(DataSource.class, () -> bean);
			assertRefused(runner, "@KvDataSource");
			assertAddress(runner.withPropertyValues(OWN_URL), OWN);
			runner.withUserConfiguration(Qualified.class)
				.run((context) -> assertThat(database(context).dataSource()).isSameAs(context.getBean("forStore")));
		}
	}

	@Test
	void severalDataSourcesNeedAPrimary() {
		ApplicationContextRunner runner = this.withSql.withBean("dataSource", DataSource.class, () -> pool(SHOP));
		assertRefused(runner.withBean("other", DataSource.class, () -> pool(OWN)), "none is primary");
		assertAddress(runner.withBean("other", DataSource.class, () -> pool(OWN), (bean) -> bean.setPrimary(true)),
				OWN);
	}

	@Test
	void theQualifiedBeanComesFirstAndLeavesTheApplicationItsOwn() {
		this.withSql.withUserConfiguration(Qualified.class).withPropertyValues(OWN_URL).run((context) -> {
			assertThat(database(context).dataSource()).isSameAs(context.getBean("forStore"));
			assertThat(context.getBean("dataSource", HikariDataSource.class).getJdbcUrl()).isEqualTo(SHOP);
		});
	}

	@Test
	void ownPropertiesOverrideTheApplicationsDatabase() {
		String own = "kv.server.store.jdbc.";
		this.withSql
			.withPropertyValues("spring.datasource.url=", OWN_URL, own + "table-prefix=shop_",
					own + "initialize-schema=never", own + "min-revision=7")
			.run((context) -> {
				assertThat(database(context).location()).isEqualTo(OWN + " (shop_*)");
				assertThat(database(context).initializeSchema()).isFalse();
				assertThat(database(context).minRevision()).isEqualTo(7);
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.store.type=memory", "kv.server.store.type=auto" })
	void otherTypesAreInMemory(String property) {
		this.withSql.withPropertyValues(property)
			.run((context) -> assertThat(options(context).store().isDurable()).isFalse());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			spring.datasource.url=jdbc:oracle:thin:u/s3cret@db               | jdbc:oracle
			spring.datasource.url=jdbc:sqlserver://db;password=s3cret        | jdbc:sqlserver
			spring.datasource.url=jdbc:h2:tcp://db/shop                      | jdbc:h2
			spring.datasource.url=jdbc:postgresql://u:s3cret@db/shop         | set them separately
			kv.server.store.jdbc.table-prefix=a-b                            | kv.server.store.jdbc.table-prefix
			kv.server.store.data-dir=data                                    | 'kv.server.store.type=rocksdb'
			kv.cluster.members=a=http://a:2380                               | 'kv.cluster.members' is set
			kv.cluster.service=shop                                          | 'kv.cluster.service' is set
			kv.backup.location=file:/backups                                 | are the database's own
			kv.backup.restore=if-empty                                       | are the database's own
			""")
	void whatCannotWorkIsRefused(String property, String message) {
		assertRefused(this.withoutSql.withPropertyValues(property), message);
	}

	@Test
	void copyKeepsLessHistoryAndNamesTheMissingDependency(@TempDir Path directory) {
		ApplicationContextRunner runner = this.withoutSql
			.withPropertyValues("kv.server.store.jdbc.copy-dir=" + directory, "kv.server.store.jdbc.key-quota=7MB");
		runner.run((context) -> {
			KvServerOptions options = options(context);
			assertThat(options.compactionPolicy())
				.isEqualTo(new CompactionPolicy.Periodic(Duration.ofMinutes(5), 16 << 20));
			assertThat(options.store().keyQuotaBytes()).isEqualTo(7 << 20);
			assertThatThrownBy(() -> KvServer.open(options)).hasMessageContainingAll("copy-dir",
					"org.rocksdb:rocksdbjni");
			assertThat(directory).isEmptyDirectory();
		});
		runner.withPropertyValues("kv.server.compaction.retention=1h")
			.run((context) -> assertThat(options(context).compactionPolicy())
				.isEqualTo(new CompactionPolicy.Periodic(Duration.ofHours(1))));
	}

	@Test
	void copyWithoutThisStarterIsRefused() {
		StoreProperties properties = new StoreProperties();
		properties.getJdbc().setCopyDir("copy");
		assertThatThrownBy(() -> StoreOptionsMapper.options(properties)).hasMessageContaining("copy-dir");
	}

	@Test
	void missingUrlIsRefusedWithoutAnEmbeddedDatabase() {
		assertRefused(this.withoutSql.withPropertyValues("spring.datasource.url="), "Set 'spring.datasource.url'");
	}

	@Test
	void theApplicationOwnsTheTablesUnlessTheStoreHasAName() {
		this.withSql.run((context) -> assertThat(options(context).cluster().token()).isEqualTo("shop"));
		for (String property : List.of("kv.server.store.name=etcd-cluster", "kv.server.store.type=memory")) {
			this.withSql.withPropertyValues(property)
				.run((context) -> assertThat(options(context).cluster().token()).isEqualTo("etcd-cluster"));
		}
	}

	@Test
	void applicationWithoutANameIsRefusedUnlessItsStoreHasOne() {
		ApplicationContextRunner unnamed = this.withSql.withPropertyValues("spring.application.name=");
		assertRefused(unnamed, "Set 'spring.application.name'");
		assertRefused(unnamed, "'kv.server.store.name=default'");
		unnamed.withPropertyValues("kv.server.store.name=default")
			.run((context) -> assertThat(options(context).cluster().token()).isEqualTo("default"));
		unnamed.withPropertyValues("kv.server.store.type=memory")
			.run((context) -> assertThat(options(context).store().isDurable()).isFalse());
	}

	private static void assertAddress(ApplicationContextRunner runner, String address) {
		runner.run((context) -> assertThat(database(context).address()).isEqualTo(address));
	}

	private static void assertRefused(ApplicationContextRunner runner, String message) {
		runner.run((context) -> assertThatThrownBy(() -> options(context))
			.satisfies((failure) -> assertThat(Throwables.getStackTraceAsString(failure)).contains(message)
				.doesNotContain("s3cret")));
	}

	private static JdbcDatabase database(ApplicationContext context) {
		return (JdbcDatabase) requireNonNull(options(context).store().database());
	}

	private static KvServerOptions options(ApplicationContext context) {
		Binder binder = Binder.get(context.getEnvironment());
		return ServerOptionsMapper.options(context.getBean(KvServerProperties.class),
				binder.bindOrCreate("kv.cluster", KvClusterProperties.class),
				binder.bindOrCreate("kv.backup", KvBackupProperties.class), binder, null,
				context.getBean(StoreOptions.class), KeepaliveOptions.DEFAULTS, (builder) -> {
				}, null);
	}

	private static HikariDataSource pool(String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		return pool;
	}

	/** Like the proxies that trace statements, it only offers what JDBC has. */
	private static DataSource observed(DataSource target) {
		return (DataSource) Proxy.newProxyInstance(Shop.class.getClassLoader(), new Class<?>[] { DataSource.class },
				(proxy, method, arguments) -> method.invoke(target, arguments));
	}

	private static DataSource router(String url) {
		AbstractRoutingDataSource router = new IsolationLevelDataSourceRouter();
		router.setTargetDataSources(Map.of());
		router.setDefaultTargetDataSource(pool(url));
		router.afterPropertiesSet();
		return router;
	}

	record Seats(KvTemplate kv) {
	}

	static class Qualified {

		@Bean(defaultCandidate = false)
		@KvDataSource
		HikariDataSource forStore() {
			return pool("jdbc:postgresql://qualified/kv");
		}

	}

}
