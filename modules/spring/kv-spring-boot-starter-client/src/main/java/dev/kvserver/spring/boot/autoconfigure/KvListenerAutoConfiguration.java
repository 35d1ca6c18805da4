package dev.kvserver.spring.boot.autoconfigure;

import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.internal.codec.JsonCodec;
import dev.kvserver.spring.boot.internal.listener.ApplicationValueConverter;
import dev.kvserver.spring.boot.internal.listener.ApplicationValueConverter.JsonValues;
import dev.kvserver.spring.boot.internal.listener.KvListenerBeanPostProcessor;
import dev.kvserver.spring.boot.internal.listener.KvListenerLifecycle;
import dev.kvserver.spring.boot.internal.listener.ListenerInterrupter;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.convert.ConversionService;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for methods annotated with
 * {@link dev.kvserver.spring.boot.listener.KvListener}. Each context of a hierarchy
 * starts the listeners of its own beans.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class,
		afterName = "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration")
@ConditionalOnBean(KvClient.class)
public final class KvListenerAutoConfiguration {

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	static KvListenerBeanPostProcessor kvListenerBeanPostProcessor(ConfigurableBeanFactory beans) {
		return new KvListenerBeanPostProcessor(beans);
	}

	/** Creates beans with listeners even with {@code spring.main.lazy-initialization}. */
	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvListenerLazyInitializationExcludeFilter", search = SearchStrategy.CURRENT)
	static LazyInitializationExcludeFilter kvListenerLazyInitializationExcludeFilter() {
		return (name, definition, type) -> KvListenerBeanPostProcessor.listens(type);
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	KvListenerLifecycle kvListenerLifecycle(KvListenerBeanPostProcessor listeners, ObjectProvider<KvClient> clients,
			ObjectProvider<KvValueConverter> converters, ApplicationEventPublisher events) {
		return new KvListenerLifecycle(listeners, clients, converters, events);
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	ListenerInterrupter kvListenerInterrupter(ObjectProvider<KvListenerLifecycle> listeners) {
		return new ListenerInterrupter(listeners);
	}

	@Bean
	@ConditionalOnMissingBean
	KvValueConverter kvValueConverter(ConfigurableBeanFactory beans, ObjectProvider<JsonValues> json) {
		ConversionService service = beans.getConversionService();
		return new ApplicationValueConverter(
				(service != null) ? service : ApplicationConversionService.getSharedInstance(), json.getIfAvailable());
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(JsonMapper.class)
	static class JacksonConfiguration {

		@Bean
		@ConditionalOnBean(JsonMapper.class)
		@ConditionalOnMissingBean
		JsonValues kvJsonValues(ObjectProvider<JsonMapper> mappers) {
			Function<Type, KvCodec<?>> codecs = JsonCodec.codecs(mappers::getObject, List.of());
			return (value, type) -> codecs.apply(type).decode(value);
		}

	}

}
