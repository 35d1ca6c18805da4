package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.internal.grpc.AccessGate;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServices;
import dev.kvserver.spring.boot.server.internal.grpc.BuiltInInterceptors;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorBeans;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.grpc.SecuredApplication;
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
 * The interceptors that {@code kv.server.interceptors.*} configures, and the chain that
 * orders them together with the application's interceptors.
 * <p>
 * The bean of a built-in interceptor is {@code null} unless the properties enable that
 * interceptor. The beans do not use conditions for this, because ahead-of-time processing
 * would evaluate the conditions at build time. The beans are lazy, since they are only
 * needed if a port serves etcd. The interceptor classes are final, so the application's
 * aspects can only proxy their interfaces.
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
		boolean secured = context.getBeanNamesForType(SecuredApplication.class, false, false).length > 0;
		InterceptorChain chain = new InterceptorChain(beans, logins, new AccessGate(beans, options, secured));
		chain.restrictions()
			.forEach((name) -> PeerSecurity.requireProtection(options, "the interceptor '" + name + "'"));
		if (chain.authenticator() != null) {
			PeerSecurity.requireProtection(options, "the authenticator");
		}
		if (chain.gate().isNeeded()) {
			PeerSecurity.requireProtection(options, "the application's Spring Security");
		}
		return chain;
	}

}
