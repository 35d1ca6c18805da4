package dev.kvserver.spring.boot.autoconfigure;

import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.internal.ratelimit.KvProxyManager;
import dev.kvserver.spring.boot.internal.sharing.ConditionalOnMissingOrWrappingBean;
import dev.kvserver.spring.boot.internal.sharing.DeclaredBeans;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Scope;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the rate limits of Bucket4j.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class,
		beforeName = "org.springframework.cloud.gateway.config.GatewayAutoConfiguration")
@ConditionalOnClass(ProxyManager.class)
@ConditionalOnSingleCandidate(KvClient.class)
@EnableConfigurationProperties(KvRateLimitProperties.class)
public final class KvBucket4jAutoConfiguration {

	@Bean
	@Fallback
	@ConditionalOnMissingOrWrappingBean(ProxyManager.class)
	KvProxyManager kvProxyManager(KvClient client, KvRateLimitProperties properties) {
		return new KvProxyManager(client, properties);
	}

	/**
	 * Does not inject the {@code KvProxyManager} bean, since {@code SharedStoreCheck}
	 * would conclude that the application uses rate limits.
	 */
	@Bean
	@ConditionalOnBean(KvProxyManager.class)
	@ConditionalOnMissingBean(AsyncProxyManager.class)
	AsyncProxyManager<String> kvAsyncProxyManager(KvClient client, KvRateLimitProperties properties) {
		return new KvProxyManager(client, properties).asAsync();
	}

	/**
	 * A builder for proxy managers with other settings, such as an expiry. The bean is a
	 * prototype, since builders are mutable.
	 */
	@Bean
	@Scope(BeanDefinition.SCOPE_PROTOTYPE)
	@ConditionalOnMissingBean(AbstractProxyManagerBuilder.class)
	KvProxyManager.Builder kvProxyManagerBuilder(KvClient client, KvRateLimitProperties properties) {
		return new KvProxyManager.Builder(client, properties);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvRateLimitFeature")
	static SharedFeature kvRateLimitFeature() {
		return new SharedFeature(KvProxyManager.FEATURE, KvBucket4jAutoConfiguration::isUsed);
	}

	/** Reports a missing secret at startup, instead of for the first request. */
	@Bean
	@ConditionalOnMissingBean(name = "kvRateLimitSecretCheck")
	SmartInitializingSingleton kvRateLimitSecretCheck(KvClient client, KvRateLimitProperties properties,
			ConfigurableListableBeanFactory beans) {
		return () -> {
			if (isUsed(new DeclaredBeans(beans))) {
				new KvProxyManager(client, properties).requireSecret();
			}
		};
	}

	private static boolean isUsed(DeclaredBeans beans) {
		return Stream.of(ProxyManager.class, AsyncProxyManager.class, AbstractProxyManagerBuilder.class)
			.anyMatch((type) -> beans.isAutoConfigured(type) && beans.injects(type));
	}

}
