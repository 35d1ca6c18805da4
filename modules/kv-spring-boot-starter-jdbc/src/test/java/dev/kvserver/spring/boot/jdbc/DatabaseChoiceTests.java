package dev.kvserver.spring.boot.jdbc;

import java.util.Map;
import java.util.Set;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which database the properties and beans of an application lead to. */
class DatabaseChoiceTests {

	private static final String URL = "spring.datasource.url=jdbc:postgresql://db/shop";

	private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

	@Test
	void theDataSourceIsTheDefault() {
		assertThat(database(URL, "spring.datasource.username=u", "spring.datasource.password=p"))
			.isEqualTo(JdbcDatabase.builder("jdbc:postgresql://db/shop").username("u").password("p").build());
	}

	@Test
	void hikariOverridesTheDataSource() {
		String hikari = "spring.datasource.hikari.";
		assertThat(database(URL, "spring.datasource.username=u", hikari + "jdbc-url=jdbc:postgresql://pool/shop",
				hikari + "username=h", hikari + "password=p", hikari + "schema=Stage-1",
				hikari + "data-source-properties.sslFactory=f"))
			.isEqualTo(JdbcDatabase.builder("jdbc:postgresql://pool/shop")
				.username("h")
				.password("p")
				.tablePrefix("\"Stage-1\".kv_")
				.properties(Map.of("sslFactory", "f"))
				.build());
	}

	@Test
	void connectionDetailsOverrideTheProperties() {
		this.beans.registerSingleton("details", new Login("jdbc:postgresql://container/test", "c", "d"));
		assertThat(database(URL, "spring.datasource.hikari.username=h"))
			.isEqualTo(JdbcDatabase.builder("jdbc:postgresql://container/test").username("c").password("d").build());
	}

	@Test
	void ownPropertiesOverrideEverything() {
		this.beans.registerSingleton("details", new Login("jdbc:oracle:thin:@db", "c", "d"));
		String own = "kv.server.store.jdbc.";
		assertThat(database("spring.datasource.jndi-name=shop", "spring.datasource.hikari.schema=stage",
				own + "url=jdbc:mariadb://own/kv", own + "username=u", own + "password=p", own + "table-prefix=shop_",
				own + "initialize-schema=never", own + "min-revision=7"))
			.isEqualTo(JdbcDatabase.builder("jdbc:mariadb://own/kv")
				.username("u")
				.password("p")
				.tablePrefix("shop_")
				.initializeSchema(false)
				.minRevision(7)
				.build());
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.datasource.url=", "spring.datasource.url=jdbc:h2:mem:shop",
			"spring.datasource.url=jdbc:h2:./shop", "spring.datasource.url=jdbc:hsqldb:mem:shop",
			"kv.server.store.jdbc.url=jdbc:derby:memory:shop", "kv.server.store.type=memory",
			"kv.server.store.type=auto" })
	void embeddedDatabasesAndOtherTypesAreInMemory(String property) {
		assertThat(options(URL, property).store().isDurable()).isFalse();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			spring.datasource.url=jdbc:oracle:thin:u/s3cret@db               | jdbc:oracle
			spring.datasource.url=jdbc:sqlserver://db;password=s3cret        | jdbc:sqlserver
			spring.datasource.url=jdbc:h2:tcp://db/shop                      | jdbc:h2
			spring.datasource.url=jdbc:postgresql://u:s3cret@db/shop         | set them separately
			spring.datasource.jndi-name=shop                                 | Set 'kv.server.store.jdbc.url'
			spring.datasource.hikari.data-source-class-name=a.B              | Set 'kv.server.store.jdbc.url'
			spring.datasource.hikari.connection-init-sql=SET search_path = a | 'myschema.kv_'
			kv.server.store.jdbc.table-prefix=a-b                            | kv.server.store.jdbc.table-prefix
			kv.server.store.data-dir=data                                    | 'kv.server.store.type=rocksdb'
			kv.cluster.members=a=http://a:2380                               | 'kv.cluster.members' is set
			kv.cluster.service=shop                                          | 'kv.cluster.service' is set
			kv.backup.location=file:/backups                                 | are the database's own
			kv.backup.restore=if-empty                                       | are the database's own
			""")
	void whatCannotWorkIsRefused(String property, String message) {
		assertThatThrownBy(() -> options(URL, property)).hasMessageContaining(message)
			.satisfies((failure) -> assertThat(Throwables.getStackTraceAsString(failure)).doesNotContain("s3cret"));
	}

	@Test
	void missingUrlIsRefusedWithoutAnEmbeddedDatabase() {
		this.beans.setBeanClassLoader(new FilteredClassLoader("org.h2"));
		assertThatThrownBy(this::options).hasMessageContaining("Set 'spring.datasource.url'");
	}

	@Test
	void unknownDataSourceIsNotTakenForTheEmbeddedDatabase() {
		this.beans.registerSingleton("dataSource", new SimpleDriverDataSource());
		assertThatThrownBy(this::options).hasMessageContaining("a DataSource bean does not tell it");
	}

	@Test
	void theApplicationOwnsTheTablesUnlessATokenIsSet() {
		String name = "spring.application.name=shop";
		assertThat(options(URL, name).cluster().token()).isEqualTo("shop");
		assertThat(options(URL, name, "kv.cluster.token=etcd-cluster").cluster().token()).isEqualTo("etcd-cluster");
		assertThat(options(name).cluster().token()).isEqualTo("etcd-cluster");
	}

	private @Nullable KvDatabase database(String... properties) {
		return options(properties).store().database();
	}

	private KvServerOptions options(String... properties) {
		MockEnvironment environment = new MockEnvironment();
		TestPropertyValues.of(properties).applyTo(environment);
		Binder binder = Binder.get(environment);
		KvServerProperties server = binder.bindOrCreate("kv.server", KvServerProperties.class);
		return ServerOptionsMapper.options(server, binder.bindOrCreate("kv.cluster", KvClusterProperties.class),
				binder.bindOrCreate("kv.backup", KvBackupProperties.class), binder, null,
				StoreOptionsMapper.options(server.getStore(), binder, this.beans), KeepaliveOptions.DEFAULTS,
				(builder) -> {
				}, null);
	}

}
