package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.InitDestroyAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Creates values of a {@link ConfigurationProperties @ConfigurationProperties} type. It
 * uses the binder that Spring Boot has for beans, so the same converters and validators
 * apply. Not thread-safe.
 */
final class ConfigBinder<T> {

	private final Class<T> type;

	private final ConfigurationPropertyName prefix;

	private final AutowireCapableBeanFactory beans;

	private final Iterable<ConfigurationPropertySource> sources;

	private final PlaceholdersResolver placeholders;

	ConfigBinder(Class<T> type, ConfigurableApplicationContext context) {
		ConfigurationProperties annotation = AnnotatedElementUtils.findMergedAnnotation(type,
				ConfigurationProperties.class);
		if (annotation == null) {
			throw new ConfigTypeException(type.getName());
		}
		this.type = type;
		this.prefix = ConfigurationPropertyName.of(annotation.prefix());
		this.beans = context.getAutowireCapableBeanFactory();
		this.sources = ConfigurationPropertySources.from(context.getEnvironment().getPropertySources());
		this.placeholders = new PropertySourcesPlaceholdersResolver(context.getEnvironment());
	}

	/**
	 * Returns the properties of the type in each source, with their placeholders
	 * resolved. They are compared to detect a change, since few JavaBeans implement
	 * {@code equals}.
	 */
	List<Map<ConfigurationPropertyName, @Nullable Object>> inputs() {
		List<Map<ConfigurationPropertyName, @Nullable Object>> inputs = new ArrayList<>();
		for (ConfigurationPropertySource source : this.sources) {
			Map<ConfigurationPropertyName, @Nullable Object> values = new HashMap<>();
			if (source instanceof IterableConfigurationPropertySource names) {
				names.stream().filter(this.prefix::isAncestorOf).forEach((name) -> {
					ConfigurationProperty property = source.getConfigurationProperty(name);
					values.put(name,
							(property != null) ? this.placeholders.resolvePlaceholders(property.getValue()) : null);
				});
			}
			if (!values.isEmpty()) {
				inputs.add(values);
			}
		}
		return inputs;
	}

	/** Returns a new value, or throws the exception of the binder or a validator. */
	T bind() {
		String name = "KvConfig<" + this.type.getName() + ">";
		if (BindConstructorProvider.DEFAULT.getBindConstructor(Bindable.of(this.type), false) != null) {
			return this.type.cast(ConstructorBound.from(this.beans, name, this.type));
		}
		// Apply only these post-processors. Others would treat each value as a new bean,
		// and keep a reference to it.
		Object value = this.beans.autowire(this.type, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
		this.beans.getBean(ConfigurationPropertiesBindingPostProcessor.class)
			.postProcessBeforeInitialization(value, name);
		this.beans.getBeanProvider(InitDestroyAnnotationBeanPostProcessor.class)
			.forEach((postConstruct) -> postConstruct.postProcessBeforeInitialization(value, name));
		if (value instanceof InitializingBean initializing) {
			try {
				initializing.afterPropertiesSet();
			}
			catch (Exception ex) {
				throw new BeanInitializationException(name + " cannot be initialized", ex);
			}
		}
		return this.type.cast(value);
	}

}
