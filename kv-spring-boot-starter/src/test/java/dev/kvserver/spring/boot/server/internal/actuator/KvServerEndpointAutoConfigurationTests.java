package dev.kvserver.spring.boot.server.internal.actuator;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.internal.actuator.CoordinationReport;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class KvServerEndpointAutoConfigurationTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(EndpointAutoConfiguration.class,
			KvServerAutoConfiguration.class, KvServerEndpointAutoConfiguration.class,
			KvClientEndpointAutoConfiguration.class);

	private static final AutoConfigurations COORDINATION = AutoConfigurations.of(KvClientAutoConfiguration.class,
			KvCoordinationAutoConfiguration.class, KvServiceAutoConfiguration.class);

	private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner()
		.withConfiguration(CONFIGURATIONS)
		.withConfiguration(AutoConfigurations.of(WebEndpointAutoConfiguration.class));

	@Test
	void reportHasTheChainOfInterceptors() {
		this.contextRunner
			.withPropertyValues("management.endpoints.web.exposure.include=kv", "kv.server.interceptors.audit=true",
					"kv.server.interceptors.read-only=true")
			.run((context) -> assertThat(context.getBean(KvServerEndpoint.class).kv().interceptors())
				.containsExactly("audit", "read-only"));
	}

	@Test
	void reportHasTheStoreAndTheKeepalivePolicyInForce(@TempDir Path directory) {
		this.contextRunner.withPropertyValues("management.endpoints.web.exposure.include=kv")
			.withBean(StoreOptions.class, () -> StoreOptions.builder().dataDirectory(directory).build())
			.withBean(KeepaliveOptions.class, () -> KeepaliveOptions.builder().time(Duration.ofMinutes(7)).build())
			.run((context) -> {
				KvReport report = context.getBean(KvServerEndpoint.class).kv();
				assertThat(report.store()).isEqualTo(new KvReport.Store("rocksdb", directory.toString(), null));
				assertThat(report.keepalive())
					.isEqualTo(Map.of("permitTime", Duration.ofSeconds(5), "permitWithoutCalls", true, "time",
							Duration.ofMinutes(7), "timeout", Duration.ofSeconds(20), "connectionMaxAge", Duration.ZERO,
							"connectionGracePeriod", Duration.ofSeconds(30), "connectionMaxIdleTime", Duration.ZERO));
			});
	}

	@Test
	void reportHasTheBuildsAndTheFormatLevel() {
		this.contextRunner.withPropertyValues("management.endpoints.web.exposure.include=kv").run((context) -> {
			KvReport report = context.getBean(KvServerEndpoint.class).kv();
			assertThat(report.formatLevel()).isEqualTo(Build.CURRENT.defaultLevel());
			assertThat(report.build().version()).isEqualTo(Build.CURRENT.version());
			assertThat(report.members()).extracting(KvReport.MemberRow::build).containsExactly(report.build());
		});
	}

	@Test
	void reportHasTheMemoryPlanAndItsUse() {
		this.contextRunner.withPropertyValues("management.endpoints.web.exposure.include=kv", "kv.server.memory=100MB")
			.run((context) -> {
				context.getBean(KvServer.class)
					.store()
					.put("key", ByteString.copyFrom(new byte[1 << 20]), Duration.ofMinutes(1));
				KvMemoryStatus memory = context.getBean(KvServerEndpoint.class).kv().memory();
				assertThat(memory.total()).isEqualTo(100 << 20);
				assertThat(memory.shares()).extracting(KvMemoryStatus.Share::name)
					.startsWith("data", "responses")
					.doesNotContain("replication");
				assertThat(memory.shares().get(0).used()).isBetween(1L << 20, 3L << 20);
				assertThat(memory.shares().get(1).limit()).isEqualTo(20 << 20);
			});
	}

	@Test
	void secretsAndPasswordsAreMaskedEvenIfValuesAreShown() {
		String secret = "0123456789abcdef".repeat(2);
		String previous = "fedcba9876543210".repeat(2);
		String password = "of-the-root";
		String hash = "$2a$04$" + "a".repeat(53);
		new ApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues("kv.server.auth.enabled=true", "kv.server.auth.bcrypt-cost=4", "other=" + password,
					"kv.server.auth.users.root.password=${other}", "kv.server.auth.users[a.b].password-hash=" + hash,
					"kv.server.auth.users[a.b].roles=root", "kv.client.username=a.b",
					"kv.client.password=of-the-client")
			.withPropertyValues("key=of-backups", "kv.backup.encryption-keys=${key},none", "aws=of-the-bucket",
					"kv.backup.s3.secret-key=${aws}", "kv.backup.s3.access-key=of-the-account")
			.withPropertyValues("variable=" + secret, "kv.cluster.secret=${variable}",
					"kv.cluster.previous-secret=" + previous, "command=app --secret=" + secret,
					"kv.server.store.name=blue")
			.run((context) -> {
				List<SanitizingFunction> functions = context.getBeanProvider(SanitizingFunction.class)
					.stream()
					.toList();
				ConfigurationPropertiesReportEndpoint beans = new ConfigurationPropertiesReportEndpoint(functions,
						Show.ALWAYS);
				beans.setApplicationContext(context);
				List<Object> shown = new ArrayList<>(List.of(context.getBean(KvServer.class).options()));
				beans.configurationPropertiesWithPrefix("kv")
					.getContexts()
					.values()
					.forEach((each) -> each.getBeans()
						.values()
						.forEach((bean) -> shown.addAll(List.of(bean.getProperties(), bean.getInputs()))));
				new EnvironmentEndpoint(context.getEnvironment(), functions, Show.ALWAYS).environment(null)
					.getPropertySources()
					.forEach((source) -> source.getProperties()
						.forEach((name, value) -> shown.add(name + "=" + value.getValue())));

				assertThat(shown.toString())
					.contains("token=blue", "previousSecret=******", "command=******", "roles=[root]")
					.doesNotContain(secret, previous, password, hash, "of-the-client", "of-backups", "of-the-bucket",
							"of-the-account");
			});
	}

	@Test
	void endpointIsDisabledByDefault() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(KvServerEndpoint.class));
	}

	@Test
	void onlyEndpointIsReadOnlyWhateverAccessIsPermitted() {
		this.contextRunner
			.withPropertyValues("management.endpoints.web.exposure.include=*",
					"management.endpoints.access.default=UNRESTRICTED")
			.run((context) -> assertThat(context.getBean(WebEndpointsSupplier.class).getEndpoints()).singleElement()
				.satisfies((endpoint) -> {
					assertThat(endpoint.getEndpointId()).hasToString("kv");
					assertThat(endpoint.getOperations()).extracting(Operation::getType)
						.containsOnly(OperationType.READ);
				}));
	}

	@Test
	void endpointCanBeDisabled() {
		this.contextRunner
			.withPropertyValues("management.endpoints.web.exposure.include=*", "management.endpoint.kv.access=NONE")
			.run((context) -> assertThat(context).doesNotHaveBean(KvServerEndpoint.class));
	}

	@Test
	void endpointNeedsAServer() {
		this.contextRunner.withPropertyValues("management.endpoints.web.exposure.include=*", "kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(KvServerEndpoint.class));
	}

	@Test
	void endpointShowsLocksRolesAndServicesOfTheInstance() {
		this.contextRunner.withConfiguration(COORDINATION)
			.withPropertyValues("management.endpoints.web.exposure.include=*", "kv.server.mode=standalone",
					"kv.leader.identity=blue", "spring.application.name=orders", "kv.registration.enabled=true",
					"kv.registration.address=127.0.0.1:8080", "kv.registration.drain-delay=0")
			.run((context) -> {
				KvOwnership lock = requireNonNull(context.getBean(KvLocks.class).tryAcquire("import"));
				context.getBean(KvLeadership.class).leadership("job");
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(),
						ReadinessState.ACCEPTING_TRAFFIC);
				CoordinationReport report = requireNonNull(context.getBean(KvServerEndpoint.class).kv().coordination());
				assertThat(report.identity()).isEqualTo("blue");
				assertThat(report.roles()).extracting(CoordinationReport.Role::name).containsExactly("job");
				assertThat(report.locks()).containsExactly(new CoordinationReport.Lock("import", lock.token()));
				assertThat(report.services()).singleElement()
					.returns("http/orders", ApplicationRegistration.Service::name)
					.returns("127.0.0.1:8080", ApplicationRegistration.Service::address);
			});
		this.contextRunner.withConfiguration(COORDINATION)
			.withPropertyValues("management.endpoints.web.exposure.include=*", "kv.server.mode=external")
			.run((context) -> assertThat(
					requireNonNull(context.getBean(KvClientEndpoint.class).kv().coordination()).locks())
				.isEmpty());
	}

	@Test
	void actuatorIsNotNeeded() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
					KvServerEndpointAutoConfiguration.class, KvClientEndpointAutoConfiguration.class))
			.withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class).doesNotHaveBean("kvEndpoint"));
	}

	@Test
	void endpointShowsStateMembersLeasesAndWatchers() {
		this.contextRunner
			.withPropertyValues("management.endpoints.web.exposure.include=*", "kv.server.name=m1",
					"kv.server.store.quota=-1B")
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				long revision = server.store().put("a", ByteString.copyFromUtf8("secret"), Duration.ofSeconds(30));
				KvReport report = context.getBean(KvServerEndpoint.class).kv();
				assertThat(report.status().up()).isTrue();
				assertThat(report.status().revision()).isEqualTo(revision);
				assertThat(report.status().leaderId()).isEqualTo(report.status().memberId())
					.isEqualTo(Long.toHexString(server.status().memberId()));
				assertThat(report.members()).singleElement().satisfies((member) -> {
					assertThat(member.name()).isEqualTo("m1");
					assertThat(member.leader()).isTrue();
					assertThat(member.responding()).isTrue();
					assertThat(member.lag()).isZero();
				});
				assertThat(report.alarms()).isEmpty();
				assertThat(report.leases()).isZero();
				assertThat(report.watches().slowest()).isEmpty();
				assertThat(report.space().quota()).isNull();
				assertThat(report.toString()).doesNotContain("secret");
			});
	}

}
