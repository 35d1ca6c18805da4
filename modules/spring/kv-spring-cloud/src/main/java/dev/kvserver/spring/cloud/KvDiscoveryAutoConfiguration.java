package dev.kvserver.spring.cloud;

import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for Spring Cloud's discovery
 * clients.
 */
@AutoConfiguration(after = KvServiceAutoConfiguration.class,
		before = { SimpleDiscoveryClientAutoConfiguration.class, CommonsClientAutoConfiguration.class })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnBean(KvServices.class)
@ConditionalOnSingleCandidate(KvClient.class)
public final class KvDiscoveryAutoConfiguration {

	/**
	 * Each {@link HeartbeatEvent} gets a new value, since listeners compare it with the
	 * previous value to detect a change.
	 */
	@Bean
	@ConditionalOnMissingBean
	HttpServices kvHttpServices(KvClient client, KvServices services, KvRegistrationProperties properties,
			ObjectProvider<LoadBalancerEviction> evictions, ApplicationContext context) {
		AtomicLong changes = new AtomicLong();
		return new HttpServices(client, services, properties.getHttpPrefix(), (service) -> {
			evictions.ifAvailable((eviction) -> eviction.evict(service));
			context.publishEvent(new HeartbeatEvent(services, changes.incrementAndGet()));
		});
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBlockingDiscoveryEnabled
	static class BlockingConfiguration {

		@Bean
		@ConditionalOnMissingBean
		KvDiscoveryClient kvDiscoveryClient(HttpServices services) {
			return new KvDiscoveryClient(services);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(Flux.class)
	@ConditionalOnReactiveDiscoveryEnabled
	static class ReactiveConfiguration {

		@Bean
		@ConditionalOnMissingBean
		KvReactiveDiscoveryClient kvReactiveDiscoveryClient(HttpServices services) {
			return new KvReactiveDiscoveryClient(services);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(LoadBalancerCacheManager.class)
	static class LoadBalancerConfiguration {

		@Bean
		@ConditionalOnMissingBean
		LoadBalancerEviction kvLoadBalancerEviction(ApplicationContext context) {
			return new LoadBalancerEviction(context);
		}

	}

}
