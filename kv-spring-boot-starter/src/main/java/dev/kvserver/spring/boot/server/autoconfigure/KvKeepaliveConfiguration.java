package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The keepalive policy, from {@code kv.server.grpc.keepalive.*}: when the server pings
 * its clients, and how often they may ping it.
 */
@Configuration(proxyBeanMethods = false)
class KvKeepaliveConfiguration {

	@Bean
	@ConditionalOnMissingBean({ KeepaliveOptions.class, KvServerOptions.class })
	KeepaliveOptions kvKeepaliveOptions(KvServerProperties properties) {
		return properties.getGrpc().getKeepalive().options();
	}

}
