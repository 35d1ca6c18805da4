package dev.kvserver.spring.boot.test;

import dev.kvserver.spring.boot.autoconfigure.client.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.client.KvConnectionDetails;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link KvTestCluster}, only with
 * several {@link AutoConfigureTestKv#members() members}. Clients connect to all of them.
 */
@AutoConfiguration(before = KvClientAutoConfiguration.class)
@ConditionalOnExpression("${" + TestKvProperties.MEMBERS + ":1} > 1")
public final class TestClusterAutoConfiguration {

	@Bean
	KvTestCluster kvTestCluster(@Value("${" + TestKvProperties.MEMBERS + "}") int members) {
		return KvTestCluster.start(members);
	}

	@Bean
	@Primary
	KvConnectionDetails testClusterConnectionDetails(KvTestCluster cluster) {
		return cluster::endpoints;
	}

}
