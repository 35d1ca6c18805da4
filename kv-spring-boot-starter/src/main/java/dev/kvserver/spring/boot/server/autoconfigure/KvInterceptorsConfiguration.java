package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServices;
import dev.kvserver.spring.boot.server.internal.grpc.BuiltInInterceptors;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorBeans;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.ProxyType;
import org.springframework.context.annotation.Proxyable;

/**
 * The interceptors, from {@code kv.server.interceptors.*}, and the chain that orders them
 * together with those of the application.
 * <p>
 * A built-in interceptor is {@code null} unless the properties enable it: a condition
 * would be decided when the application is compiled ahead of time. The beans are lazy,
 * since they are only needed if a port serves etcd. Their classes are final, so an aspect
 * of the application can only proxy their interfaces.
 */
@Configuration(proxyBeanMethods = false)
@Lazy
class KvInterceptorsConfiguration {

	@Bean(defaultCandidate = false)
	@Proxyable(ProxyType.INTERFACES)
	@ConditionalOnMissingBean(name = "kvAuditInterceptor", search = SearchStrategy.CURRENT)
	@Nullable ServerInterceptor kvAuditInterceptor(KvServerProperties properties) {
		return properties.getInterceptors().isAudit() ? KvInterceptors.audit() : null;
	}

	@Bean(defaultCandidate = false)
	@Proxyable(ProxyType.INTERFACES)
	@ConditionalOnMissingBean(name = "kvDenyInterceptor", search = SearchStrategy.CURRENT)
	@Nullable ServerInterceptor kvDenyInterceptor(KvServerProperties properties) {
		List<String> denied = properties.getInterceptors().getDeny().getMethods();
		return denied.isEmpty() ? null : KvInterceptors.deny(denied);
	}

	@Bean(defaultCandidate = false)
	@Proxyable(ProxyType.INTERFACES)
	@ConditionalOnMissingBean(name = "kvReadOnlyInterceptor", search = SearchStrategy.CURRENT)
	@Nullable ServerInterceptor kvReadOnlyInterceptor(KvServerProperties properties) {
		return properties.getInterceptors().isReadOnly() ? KvInterceptors.readOnly() : null;
	}

	@Bean(defaultCandidate = false)
	@Proxyable(ProxyType.INTERFACES)
	@ConditionalOnMissingBean(name = "kvRateLimitInterceptor", search = SearchStrategy.CURRENT)
	@Nullable ServerInterceptor kvRateLimitInterceptor(KvServerProperties properties) {
		return BuiltInInterceptors.rateLimit(properties.getInterceptors());
	}

	@Bean
	@ConditionalOnMissingBean
	@Nullable KvLoginLimit kvLoginLimit(KvServerProperties properties) {
		return BuiltInInterceptors.loginLimit(properties.getInterceptors());
	}

	@Bean
	@ConditionalOnMissingBean
	InterceptorBeans kvInterceptorBeans(KvServerProperties properties, ObjectProvider<KvGuard> guards,
			ApplicationContext context) {
		return new InterceptorBeans(context, properties, guards.orderedStream().toList());
	}

	@Bean
	@ConditionalOnMissingBean
	InterceptorChain kvInterceptorChain(InterceptorBeans beans, @Nullable KvLoginLimit logins,
			KvServerProperties properties, KvServerOptions options, ApplicationContext context) {
		if (properties.getGrpc().getServices().isEmpty()) {
			ApplicationServices.checkDenied(context, properties.getInterceptors(), List.of());
		}
		InterceptorChain chain = new InterceptorChain(beans, logins);
		chain.restrictions()
			.forEach((name) -> PeerSecurity.requireProtection(options, "the interceptor '" + name + "'"));
		if (chain.authenticator() != null) {
			PeerSecurity.requireProtection(options, "the authenticator");
		}
		return chain;
	}

}
