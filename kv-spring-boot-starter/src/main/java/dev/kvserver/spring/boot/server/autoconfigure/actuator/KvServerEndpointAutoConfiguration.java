package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the endpoint {@code kv}.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class, before = KvClientEndpointAutoConfiguration.class)
@ConditionalOnClass({ Endpoint.class, ConditionalOnAvailableEndpoint.class })
@ConditionalOnBean(KvServer.class)
public final class KvServerEndpointAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvServerEndpoint kvEndpoint(KvServer server, BeanFactory beans, ObjectProvider<InterceptorChain> chain,
			ObjectProvider<ServedAddresses> addresses) {
		return new KvServerEndpoint(server, new KvClientEndpoint(beans),
				() -> chain.stream().flatMap((each) -> each.names().stream()).toList(),
				() -> addresses.stream().flatMap((each) -> each.all().stream()).toList());
	}

}
