package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.MetadataJson;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerObservationAutoConfiguration;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerObservationAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandler;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The properties below {@code kv.server.interceptors}. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
class InterceptorChainTests {

	private static final String PREFIX = "kv.server.interceptors.";

	/** In an application, the chain exists before the beans that it does not use. */
	private static final BeanDefinitionCustomizer AFTER_THE_CHAIN = (bean) -> bean.setDependsOn("kvInterceptorChain");

	private static final BeanDefinitionCustomizer LAZY = (bean) -> bean.setLazyInit(true);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvServerObservationAutoConfiguration.class, ObservationAutoConfiguration.class,
				GrpcServerObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	/** Otherwise each call would leave the event loop. */
	@Test
	void thereIsNoneByDefaultEvenWithTheObservationOfSpringGrpc() {
		this.contextRunner.run((context) -> {
			assertThat(context).hasBean("grpcServerObservationInterceptor");
			assertThat(context.getBean(InterceptorChain.class).interceptors()).isEmpty();
			assertThat(context.getBean(InterceptorChain.class).authenticator()).isNull();
		});
	}

	@Test
	void defaultOrderIsLogged(CapturedOutput output) {
		this.contextRunner.withUserConfiguration(Beans.class)
			.withPropertyValues(PREFIX + "audit=true", PREFIX + "observation=true", PREFIX + "read-only=true",
					PREFIX + "deny.methods=etcdserverpb.KV/Compact", PREFIX + "rate-limit.calls-per-second=10")
			.run((context) -> assertThat(output)
				.contains("interceptors [observation, audit, first, own, last, deny, read-only, rate-limit]"));
	}

	@Test
	void includedBeansRunInTheirOrderAndExcludedOnesAreLeftOut() {
		this.contextRunner.withUserConfiguration(Beans.class)
			.withPropertyValues(PREFIX + "include=plain,last", PREFIX + "exclude=own,read-only",
					PREFIX + "read-only=true")
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
					client.put("a", "1");
				}
				assertThat(context.getBean(Beans.class).called).containsExactly("first", "last", "plain");
			});
	}

	@Test
	void interceptorIsIncludedIfItIsDeclaredAsAnyInterceptor() {
		for (ServerInterceptor bean : List.of(new Failing(), new Global())) {
			this.contextRunner.withBean("check", ServerInterceptor.class, () -> bean)
				.run((context) -> assertThat(context.getBean(InterceptorChain.class).names()).containsExactly("check"));
		}
	}

	@Test
	void beanIsNotTakenForTheBuiltInInterceptorWithItsName() {
		this.contextRunner.withPropertyValues(PREFIX + "audit=true")
			.withBean("audit", ServerInterceptor.class, Failing::new)
			.run((context) -> assertPutFails(context.getBean(KvServer.class),
					"UNKNOWN: unexpected error, see the log of the server"));
	}

	@Test
	void globalInterceptorIsIncludedIfItsClassIsDeclared() {
		this.contextRunner.withBean("check", Global.class, Global::new)
			.run((context) -> assertThat(context.getBean(InterceptorChain.class).names()).containsExactly("check"));
	}

	@Test
	void globalInterceptorMayBeDeclaredAsAnUnrelatedType() {
		this.contextRunner.withUserConfiguration(UndeclaredGlobal.class)
			.run((context) -> assertPutFails(context.getBean(KvServer.class),
					"UNKNOWN: unexpected error, see the log of the server"));
	}

	@Test
	void scopedInterceptorsRunOnceAndInTheirOrder() {
		this.contextRunner.withUserConfiguration(ScopedInterceptors.class).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.put("a", "1");
			}
			assertThat(context.getBean(ScopedInterceptors.class).called).containsExactly("own", "global");
		});
	}

	@Test
	void guardThatIsDeclaredAsAnUnrelatedTypeFailsTheStart() {
		KvGuard guard = (effect) -> false;
		this.contextRunner.withBean("policy", Object.class, () -> guard, AFTER_THE_CHAIN)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("'policy' would not protect", "Declare " + KvGuard.class.getName()));
	}

	@Test
	void lazyGuardThatIsDeclaredAsAnObjectFailsTheStart() {
		KvGuard guard = (effect) -> false;
		this.contextRunner.withBean("policy", Object.class, () -> guard, LAZY)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("'policy' would not protect"));
	}

	@Test
	void prototypeThatIsDeclaredAsAnObjectIsOnlyCreatedOnRequest() {
		this.contextRunner.withUserConfiguration(Prototypes.class).run((context) -> {
			assertThat(context.getBean("part", 7L)).isEqualTo(7L);
			assertThatException().isThrownBy(() -> context.getBean("part", 0L))
				.withStackTraceContaining("'part' would not protect");
		});
	}

	@Test
	void lazyBeanOfAnotherTypeStaysLazyAndIsCheckedWhenItIsCreated() {
		this.contextRunner.withBean("policy", Policy.class, GuardingPolicy::new, LAZY)
			.withBean("other", Object.class, () -> "no guard", LAZY)
			.run((context) -> assertThatException().isThrownBy(() -> context.getBean("policy"))
				.withStackTraceContaining("'policy' would not protect"));
	}

	@ParameterizedTest
	@ValueSource(strings = { BeanDefinition.SCOPE_SINGLETON, BeanDefinition.SCOPE_PROTOTYPE })
	void lazyGuardThatIsDeclaredAsOneApplies(String scope) {
		this.contextRunner.withBean("policy", KvGuard.class, GuardingPolicy::new, LAZY, (bean) -> bean.setScope(scope))
			.run((context) -> {
				assertPutFails(context.getBean(KvServer.class), "PERMISSION_DENIED: etcdserver: permission denied");
				assertThat(context.getBean("policy")).isInstanceOf(KvGuard.class);
			});
	}

	@ParameterizedTest
	@ValueSource(classes = { KvAuthenticator.class, ServerInterceptor.class })
	<T> void guardThatIsOnlyDeclaredInItsOtherRoleFailsTheStart(Class<T> role) {
		// The chain itself creates the bean, after it has looked for guards.
		this.contextRunner.withBean("policy", role, () -> role.cast(new ThreeRoles()), LAZY)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("'policy' would not protect"));
	}

	@Test
	void interceptorOrAuthenticatorOfAHiddenTypeFailsTheStart() {
		KvAuthenticator authenticator = (call, headers) -> null;
		for (Object bean : List.of(KvInterceptors.readOnly(), authenticator)) {
			this.contextRunner.withBean("policy", Object.class, () -> bean)
				.run((context) -> assertThat(context).getFailure().hasMessageContaining("'policy' would not protect"));
		}
	}

	@Test
	void beanHasAllItsRolesIfItsClassIsDeclared() {
		this.contextRunner.withBean("policy", ThreeRoles.class, ThreeRoles::new)
			.withPropertyValues("kv.server.auth.enabled=false")
			.run((context) -> assertPutFails(context.getBean(KvServer.class),
					"PERMISSION_DENIED: etcdserver: permission denied"));
	}

	@Test
	void guardMayBeExposedAgainAsAnotherType() {
		KvGuard guard = (effect) -> false;
		this.contextRunner.withBean("guard", KvGuard.class, () -> guard)
			.withBean("policy", Object.class, () -> guard, AFTER_THE_CHAIN)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void scopedGuardIsReplacedWithItsScope() {
		this.contextRunner.withUserConfiguration(ScopedGuard.class).run((context) -> {
			assertPutFails(context.getBean(KvServer.class), "PERMISSION_DENIED: etcdserver: permission denied");
			context.getBean(ScopedGuard.class).open = true;
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.put("a", "1");
			}
		});
	}

	@Test
	void beansWhoseMethodsReturnNullAreLeftOut() {
		this.contextRunner.withUserConfiguration(NullBeans.class).run((context) -> {
			assertThat(context.getBean(InterceptorChain.class).names()).isEmpty();
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.put("a", "1");
			}
		});
	}

	@Test
	void authenticatorWithoutAuthenticationClosesThePort(CapturedOutput output) {
		ApplicationContextRunner runner = this.contextRunner.withBean(KvAuthenticator.class, () -> (call, headers) -> {
			throw new IllegalArgumentException("wrong key");
		});
		runner
			.withPropertyValues("kv.server.auth.enabled=true", "kv.server.auth.users.root.password=p",
					"kv.server.auth.bcrypt-cost=4")
			.run((context) -> assertPutFails(context.getBean(KvServer.class),
					"UNAUTHENTICATED: etcdserver: invalid auth token"));
		runner.run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				assertThatThrownBy(() -> client.put("a", "1")).hasMessageContainingAll("PERMISSION_DENIED",
						"kv.server.auth.enabled=true");
			}
		});
		assertThat(output).doesNotContain("does not protect");
		runner.withPropertyValues("kv.server.auth.enabled=false").run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.put("a", "1");
			}
		});
		assertThat(output).contains("The KvAuthenticator does not protect", "kv.server.auth.enabled=true");
	}

	@Test
	void deniedMethodsAreCheckedWithoutAClientPort() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvApplicationGrpcServerAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.enabled=false", "kv.server.grpc.expose-on-application-server=true",
					PREFIX + "deny.methods=Compact")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("There is no method 'Compact'"));
	}

	@Test
	void auditLogHasTheCallsThatLaterInterceptorsRefuse(CapturedOutput output) {
		this.contextRunner.withPropertyValues(PREFIX + "audit=true", PREFIX + "read-only=true").run((context) -> {
			assertPutFails(context.getBean(KvServer.class), "PERMISSION_DENIED: etcdserver: permission denied");
			assertThat(output).contains("method=etcdserverpb.KV/Put put=\"a\" status=PERMISSION_DENIED");
		});
	}

	@Test
	void rateLimitHasItsBurst() {
		this.contextRunner
			.withPropertyValues(PREFIX + "rate-limit.calls-per-second=0.0001", PREFIX + "rate-limit.burst=2",
					PREFIX + "rate-limit.per=address")
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
					client.put("a", "1");
					client.put("a", "2");
				}
				assertPutFails(context.getBean(KvServer.class), "RESOURCE_EXHAUSTED: etcdserver: too many requests");
			});
	}

	@Test
	void handlerWithPriorityComesFirst() {
		this.contextRunner.withBean(Failing.class)
			.withBean("ordered", GrpcExceptionHandler.class, () -> (failure) -> Status.INTERNAL.asException(),
					(bean) -> bean.setAttribute(AbstractBeanDefinition.ORDER_ATTRIBUTE, 1))
			.withBean(PriorityHandler.class)
			.run((context) -> assertPutFails(context.getBean(KvServer.class), "ABORTED: "));
	}

	@Test
	void primaryInterceptorForExceptionsIsUsed() {
		this.contextRunner.withBean(Failing.class)
			.withBean("other", GrpcExceptionHandlerInterceptor.class, () -> answering(Status.INTERNAL))
			.withBean("primary", GrpcExceptionHandlerInterceptor.class, () -> answering(Status.ABORTED),
					(bean) -> bean.setPrimary(true))
			.run((context) -> assertPutFails(context.getBean(KvServer.class), "ABORTED: "));
	}

	private static GrpcExceptionHandlerInterceptor answering(Status status) {
		return new GrpcExceptionHandlerInterceptor((failure) -> status.asException());
	}

	@Test
	void exceptionWithoutAHandlerIsLogged(CapturedOutput output) {
		this.contextRunner.withBean(Failing.class).run((context) -> {
			assertPutFails(context.getBean(KvServer.class), "UNKNOWN: unexpected error, see the log of the server");
			assertPutFails(context.getBean(KvServer.class), "UNKNOWN: unexpected error, see the log of the server");
			assertThat(output).contains("IllegalStateException: only for the log",
					"IllegalArgumentException: the next");
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			include=audit | There is no interceptor bean 'audit'. Known are: first, own, last, plain.
			exclude=audti | Known are: observation, audit, deny, read-only, rate-limit, guard, first, own, last, plain.
			exclude=Last | There is no interceptor 'Last'
			deny.methods=etcdserverpb.KV/compact | etcdserverpb.KV/*, etcdserverpb.KV/Compact,
			deny.methods=Compact | There is no method 'Compact'
			rate-limit.burst=5 | A rate limit needs a number above 0
			rate-limit.calls-per-second=0 | A rate limit needs a number above 0
			""")
	void invalidValueFailsTheStart(String property, String message) {
		this.contextRunner.withUserConfiguration(Beans.class)
			.withPropertyValues(PREFIX + property)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining(PREFIX)
				.hasMessageContaining(message));
	}

	@Test
	void invalidRateLimitMayBeExcludedAsItsMessageAdvises() {
		this.contextRunner.withPropertyValues(PREFIX + "rate-limit.calls-per-second=0", PREFIX + "exclude=rate-limit")
			.run((context) -> assertThat(context.getBean(InterceptorChain.class).interceptors()).isEmpty());
	}

	@Test
	void hintsForAnIdeHaveTheBuiltInNamesAndAllMethods() {
		assertThat(MetadataJson.hintedValues(PREFIX + "exclude")).isEqualTo(BuiltInInterceptors.NAMES);
		this.contextRunner.run((context) -> {
			List<String> methods = new ArrayList<>();
			for (BindableService each : context.getBean(KvGrpcServices.class).all()) {
				ServiceDescriptor service = each.bindService().getServiceDescriptor();
				methods.add(service.getName() + "/*");
				service.getMethods().forEach((method) -> methods.add(method.getFullMethodName()));
			}
			assertThat(MetadataJson.hintedValues(PREFIX + "deny.methods")).containsExactlyInAnyOrderElementsOf(methods);
		});
	}

	@Test
	void principalsNeedSpringSecurity() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("org.springframework.security.config"))
			.withPropertyValues("kv.server.auth.principals[0].name=a", "kv.server.auth.principals[0].user=b")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("spring-boot-starter-security"));
	}

	private static void assertPutFails(KvServer server, String message) {
		try (GrpcClient client = new GrpcClient(server.port())) {
			assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.put("a", "1"))
				.withMessage(message);
		}
	}

	@Configuration(proxyBeanMethods = false)
	@SuppressWarnings("UnnecessaryMethodReference") // hides the type KvServerInterceptor
	static class Beans {

		private final List<String> called = new CopyOnWriteArrayList<>();

		@Bean
		@Order(3)
		@GlobalServerInterceptor
		ServerInterceptor last() {
			return new Named("last", this.called)::interceptCall;
		}

		@Bean
		@Order(2)
		KvServerInterceptor own() {
			return new Named("own", this.called);
		}

		@Bean
		@Order(1)
		@GlobalServerInterceptor
		ServerInterceptor first() {
			return new Named("first", this.called)::interceptCall;
		}

		@Bean
		ServerInterceptor plain() {
			return new Named("plain", this.called)::interceptCall;
		}

	}

	static class Passing implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(call, headers);
		}

	}

	static class ThreeRoles extends Passing implements KvAuthenticator, KvGuard {

		@Override
		public @Nullable String user(ServerCall<?, ?> call, Metadata headers) {
			return null;
		}

		@Override
		public boolean allows(KvEffect effect) {
			return false;
		}

	}

	static class Prototypes {

		@Bean
		@Scope(BeanDefinition.SCOPE_PROTOTYPE)
		Object part(Long number) {
			return (number != 0) ? number : new GuardingPolicy();
		}

	}

	interface Policy {

	}

	static class GuardingPolicy implements Policy, KvGuard {

		@Override
		public boolean allows(KvEffect effect) {
			return false;
		}

	}

	@GlobalServerInterceptor
	static class Global extends Passing {

	}

	@Configuration(proxyBeanMethods = false)
	static class UndeclaredGlobal {

		@Bean
		@Lazy
		@GlobalServerInterceptor
		Object check() {
			return new Failing();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class ScopedInterceptors {

		private final List<String> called = new CopyOnWriteArrayList<>();

		@Bean
		static CustomScopeConfigurer scopes() {
			CustomScopeConfigurer scopes = new CustomScopeConfigurer();
			scopes.addScope("thread", new SimpleThreadScope());
			return scopes;
		}

		@Bean
		@Order(2)
		@GlobalServerInterceptor
		@Scope(scopeName = "thread", proxyMode = ScopedProxyMode.INTERFACES)
		ServerInterceptor global() {
			return new Named("global", this.called);
		}

		@Bean
		@Order(1)
		@Scope(scopeName = "thread", proxyMode = ScopedProxyMode.INTERFACES)
		KvServerInterceptor own() {
			return new Named("own", this.called);
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class ScopedGuard {

		private volatile boolean open;

		@Bean
		@Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
		KvGuard policy() {
			boolean allowed = this.open;
			return (effect) -> allowed;
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class NullBeans {

		@Bean
		@GlobalServerInterceptor
		@Nullable ServerInterceptor global() {
			return null;
		}

		@Bean
		@Nullable KvServerInterceptor own() {
			return null;
		}

		@Bean
		@Nullable KvGuard policy() {
			return null;
		}

	}

	static class PriorityHandler implements GrpcExceptionHandler, PriorityOrdered {

		@Override
		public StatusException handleException(Throwable failure) {
			return Status.ABORTED.asException();
		}

		@Override
		public int getOrder() {
			return 2;
		}

	}

	private record Named(String name, List<String> called) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.called.add(this.name);
			return next.startCall(call, headers);
		}

	}

	static final class Failing implements KvServerInterceptor {

		private final AtomicBoolean failed = new AtomicBoolean();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			throw this.failed.getAndSet(true) ? new IllegalArgumentException("the next")
					: new IllegalStateException("only for the log");
		}

	}

}
