package com.example.comparison;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import javax.sql.DataSource;

import jakarta.servlet.Filter;
import jakarta.servlet.Servlet;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.task.TaskDecorator;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** Describes an application context, in lines of the form {@code subject=details}. */
final class Infrastructure {

	/** A bean of such a type takes part in the application's work without being asked. */
	private static final List<Class<?>> HOOKS = List.of(Advisor.class, AsyncConfigurer.class, BeanPostProcessor.class,
			Converter.class, DataSource.class, Executor.class, Filter.class, HandlerExceptionResolver.class,
			HandlerInterceptor.class, HandlerMapping.class, HttpMessageConverter.class, MappedInterceptor.class,
			SchedulingConfigurer.class, Servlet.class, ServletContextInitializer.class, TaskDecorator.class,
			TaskScheduler.class, TransactionManager.class, WebMvcConfigurer.class);

	private Infrastructure() {
	}

	/**
	 * Returns the name of each singleton, with its class and its advice. Configuration
	 * classes and properties are left out, since they only matter through other beans.
	 */
	static Stream<String> beans(ConfigurableApplicationContext context) {
		return Stream.of(context.getBeanDefinitionNames())
			.filter(context.getBeanFactory()::containsSingleton)
			.filter((name) -> !name.matches(".*\\..*(Configuration|Properties).*"))
			.map((name) -> name + "=" + describe(context.getBean(name)));
	}

	private static String describe(Object bean) {
		if (bean instanceof Advised proxy) {
			return name(AopProxyUtils.ultimateTargetClass(bean)) + " with "
					+ Stream.of(proxy.getAdvisors()).map((advisor) -> name(advisor.getClass())).toList();
		}
		return name(bean.getClass());
	}

	/** Leaves out the numbers of generated classes. */
	private static String name(Class<?> type) {
		return ClassUtils.getUserClass(type).getName().replaceFirst("\\$(\\$Lambda|Proxy).*", "");
	}

	/** Returns each kind of hook with each of its instances. */
	static Stream<String> hooks(ConfigurableApplicationContext context) {
		Stream<String> beans = HOOKS.stream()
			.flatMap((type) -> Stream.of(context.getBeanNamesForType(type))
				.map((name) -> type.getSimpleName() + "=" + name));
		Stream<String> advice = Stream.of(context.getBeanNamesForAnnotation(ControllerAdvice.class))
			.map((name) -> "ControllerAdvice=" + name);
		Stream<String> listeners = context.getBean(ConfigurableTransactionManager.class)
			.getTransactionExecutionListeners()
			.stream()
			.map((listener) -> "TransactionExecutionListener=" + name(listener.getClass()));
		Stream<String> libraries = Stream.of(context.getBeanNamesForAnnotation(AutoConfiguration.class))
			.filter((name) -> !name.startsWith("dev.kvserver."))
			.map((name) -> ClassUtils.getShortName(name) + "=" + name);
		return Stream.of(beans, advice, listeners, libraries).flatMap((lines) -> lines);
	}

}
