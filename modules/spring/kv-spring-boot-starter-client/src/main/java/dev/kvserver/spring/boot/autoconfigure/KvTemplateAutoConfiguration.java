package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.internal.codec.JsonCodec;
import dev.kvserver.spring.boot.properties.KvJsonProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** {@link EnableAutoConfiguration Auto-configuration} for {@link KvTemplate}. */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnBean(KvClient.class)
public final class KvTemplateAutoConfiguration {

	/** Without Jackson, the template only supports text and bytes. */
	@Bean
	@ConditionalOnMissingBean
	KvTemplate kvTemplateWithoutJson(KvClient client) {
		return new KvTemplate(client, (type) -> {
			throw new IllegalStateException("Values of " + type.getTypeName() + " are stored as JSON, which needs "
					+ "Jackson 3. Add org.springframework.boot:spring-boot-starter-jackson, or pass a KvCodec to "
					+ "KvValues.of");
		});
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(JsonMapper.class)
	@EnableConfigurationProperties(KvJsonProperties.class)
	static class JsonTemplateConfiguration {

		@Bean
		@ConditionalOnMissingBean
		KvTemplate kvTemplate(KvClient client, ObjectProvider<JsonMapper> mappers, KvJsonProperties properties) {
			return new KvTemplate(client, JsonCodec.codecs(() -> mappers.getIfAvailable(JsonMapper::shared),
					properties.getUncheckedClasses()));
		}

	}

}
