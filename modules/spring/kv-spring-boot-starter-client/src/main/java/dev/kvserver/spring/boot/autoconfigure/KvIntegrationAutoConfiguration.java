package dev.kvserver.spring.boot.autoconfigure;

import java.time.Duration;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.data.KvMetadataStore;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.lock.KvLockRegistry;
import dev.kvserver.spring.boot.properties.KvMetadataProperties;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.context.IntegrationContextUtils;
import org.springframework.integration.metadata.MetadataStore;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the locks and metadata of Spring
 * Integration.
 */
@AutoConfiguration(after = KvCoordinationAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(KvClient.class)
@EnableConfigurationProperties(KvMetadataProperties.class)
public final class KvIntegrationAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(LockRegistry.class)
	@ConditionalOnSingleCandidate(KvLocks.class)
	KvLockRegistry kvLockRegistry(KvLocks locks) {
		return new KvLockRegistry(locks);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvMetadataFeature")
	static SharedFeature kvMetadataFeature() {
		return new SharedFeature("Spring Integration's metadata",
				(beans) -> beans.has(KvMetadataStore.class) && beans.applicationInjects(MetadataStore.class));
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvLockRegistryFeature")
	static SharedFeature kvLockRegistryFeature() {
		return new SharedFeature("Spring Integration's locks",
				(beans) -> beans.has(KvLockRegistry.class) && beans.injects(LockRegistry.class));
	}

	@Bean(IntegrationContextUtils.METADATA_STORE_BEAN_NAME)
	@ConditionalOnMissingBean(value = MetadataStore.class, name = IntegrationContextUtils.METADATA_STORE_BEAN_NAME)
	@ConditionalOnSingleCandidate(KvClient.class)
	KvMetadataStore metadataStore(KvClient client, KvMetadataProperties properties) {
		Duration timeToLive = properties.getTimeToLive();
		if (timeToLive != null) {
			KvCoordinationAutoConfiguration.checkPositive("kv.metadata.time-to-live", timeToLive);
		}
		return new KvMetadataStore(client, properties.getPrefix(), timeToLive);
	}

}
