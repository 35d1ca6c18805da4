package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.UUID;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.server.properties.AuthProperties;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.unit.DataSize;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link KvTestCluster}, only with
 * several {@link AutoConfigureTestKv#members() members}. Clients connect to all of them.
 * If users are declared, the application logs in as an additional user, which has the
 * same permissions as the application has with an embedded server.
 */
@AutoConfiguration(before = KvClientAutoConfiguration.class)
@Conditional(TestClusterAutoConfiguration.SeveralMembers.class)
public final class TestClusterAutoConfiguration {

	private static final String USER = "kv-test";

	private static final int MIN_BCRYPT_COST = 4;

	private final String password = UUID.randomUUID().toString();

	@Bean
	KvTestCluster kvTestCluster(@Value("${" + TestKvProperties.MEMBERS + "}") int members, Environment environment,
			BeanFactory beans) {
		AuthDeclaration declared = KvBindHandler
			.bindOrCreate(Binder.get(environment), "kv.server.auth", AuthProperties.class)
			.declaration();
		DeclaredUser application = new DeclaredUser(this.password, null, Set.of(AuthDeclaration.ROOT));
		KvTestCluster cluster = KvTestCluster.start(members,
				AuthOptions.builder()
					.bcryptCost(MIN_BCRYPT_COST)
					.declaration((declared != null) ? declared.withUser(USER, application) : null)
					.build(),
				memoryBytes(environment),
				environment.getProperty("kv.server.store.continue-revisions", Boolean.class, true));
		cluster.setApplication(TestApplication.of(beans));
		return cluster;
	}

	/** The members share the memory that one server would have. */
	private static long memoryBytes(Environment environment) {
		KvServerOptions.Builder builder = KvServerOptions.builder();
		KvBindHandler.bind(Binder.get(environment), "kv.server.memory", DataSize.class)
			.ifBound((size) -> builder.memoryBytes(size.toBytes()));
		KvServerOptions options = builder.build();
		MemoryPlan.check(options, "'kv.server.memory'", "");
		return options.memoryBytes();
	}

	@Bean
	@Primary
	KvConnectionDetails testClusterConnectionDetails(KvTestCluster cluster, Environment environment) {
		return new TestConnectionDetails(cluster.endpoints(),
				IsolationDefaults.declaresUsers(environment) ? USER : null, this.password);
	}

	/** A condition with an expression would make each test load the parser for it. */
	static final class SeveralMembers implements Condition {

		@Override
		public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
			return context.getEnvironment().getProperty(TestKvProperties.MEMBERS, Integer.class, 1) > 1;
		}

	}

}
