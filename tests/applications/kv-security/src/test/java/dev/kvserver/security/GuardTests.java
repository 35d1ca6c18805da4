package dev.kvserver.security;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3electionpb.ProclaimRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvGuard;
import io.grpc.ServerInterceptor;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.autoproxy.InfrastructureAdvisorAutoProxyCreator;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;

/** Keys that are closed to alice and open to the operator bob, by whichever method. */
@Timeout(120)
class GuardTests {

	private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("integration")
	void aGuardAndTheAuditLogSeeTheUserOfSpringSecurity(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Guarded.class, Applications.OPEN,
				Applications.EXPOSE, "kv.server.interceptors.audit=true", "logging.level.dev.kvserver.audit=info")) {
			for (WayIn way : WayIn.values()) {
				assertThat(attempts(context, way, "alice", "teams/bob/x")).containsOnly(DENIED);
				assertThat(attempts(context, way, "alice", "teams/alice/x")).containsOnly("OK");
				assertThat(attempts(context, way, "bob", way.name())).containsOnly("OK");
				assertThat(output).containsPattern("principal=\"bob\" .*Unlock delete=\"" + way.name());
				assertThat(way.call(context, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(),
						as("alice")))
					.isEqualTo(DENIED);
			}
		}
	}

	@Test
	void theDocumentationShowsThisGuard() throws IOException {
		String page = Files.readString(Path.of("../../../docs/develop/grpc.md"));
		int start = page.indexOf("KvGuard teams");
		assertThat(Path.of("src/test/java/dev/kvserver/security/GuardTests.java")).content()
			.containsIgnoringWhitespaces(page.substring(start, page.indexOf("```", start)));
	}

	@Test
	@Tag("integration")
	void aRuleForEtcdsServicesCoversLocksAndElections() {
		try (ConfigurableApplicationContext context = Applications.start(Reserved.class, Applications.OPEN,
				Applications.EXPOSE)) {
			for (WayIn way : WayIn.values()) {
				assertThat(attempts(context, way, "alice", "other"))
					.allMatch((outcome) -> outcome.startsWith("PERMISSION_DENIED"));
				assertThat(attempts(context, way, "bob", "other")).containsOnly("OK");
				assertThat(way.call(context, LockGrpc.getUnlockMethod(), UnlockRequest.getDefaultInstance(), Map.of()))
					.startsWith("UNAUTHENTICATED");
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("integration")
	void thatRuleHoldsIfAnAspectAdvisesAllInterceptors(boolean classProxies) {
		try (ConfigurableApplicationContext context = Applications.start(Advised.class, Applications.OPEN,
				Applications.EXPOSE, "spring.aop.proxy-target-class=" + classProxies,
				"kv.server.interceptors.audit=true", "kv.server.interceptors.observation=true",
				"kv.server.interceptors.deny.methods=etcdserverpb.KV/Compact",
				"kv.server.interceptors.rate-limit.calls-per-second=10000")) {
			assertThat(context.getBean("security"))
				.matches(classProxies ? AopUtils::isCglibProxy : AopUtils::isJdkDynamicProxy);
			for (WayIn way : WayIn.values()) {
				assertThat(attempts(context, way, "alice", "other"))
					.allMatch((outcome) -> outcome.startsWith("PERMISSION_DENIED"));
				assertThat(attempts(context, way, "bob", "other")).containsOnly("OK");
				assertThat(
						way.call(context, KVGrpc.getCompactMethod(), CompactionRequest.getDefaultInstance(), as("bob")))
					.isEqualTo(DENIED);
			}
		}
	}

	@Test
	@Tag("integration")
	void thatRuleStaysOnTheApplicationsServerIfTheClientPortExcludesIt() {
		try (ConfigurableApplicationContext context = Applications.start(Reserved.class, Applications.OPEN,
				Applications.EXPOSE, "kv.server.interceptors.exclude=security")) {
			assertThat(attempts(context, WayIn.APPLICATION_SERVER, "alice", "other"))
				.allMatch((outcome) -> outcome.startsWith("PERMISSION_DENIED"));
			assertThat(attempts(context, WayIn.CLIENT_PORT, "alice", "other")).containsOnly("OK");
		}
	}

	@Test
	@Tag("integration")
	void thatRuleHidesTheKeysFromTheOverviewOfAVisitorWithoutALogin() throws Exception {
		try (ConfigurableApplicationContext context = Applications.start(Reserved.class, Applications.OPEN,
				"kv.console.enabled=true")) {
			HttpResponse<String> overview = inspect(context, "overview");
			assertThat(overview.statusCode()).isEqualTo(200);
			assertThat(overview.body()).containsPattern("\"key_count\":\"?-1").doesNotContain("\"root\"");
			assertThat(inspect(context, "children").statusCode()).isEqualTo(401);
		}
	}

	@Test
	@Tag("integration")
	void thatRuleHoldsIfTheInterceptorIsWrapped() {
		try (ConfigurableApplicationContext context = Applications.start(Wrapped.class, Applications.OPEN,
				Applications.EXPOSE)) {
			for (WayIn way : WayIn.values()) {
				assertThat(attempts(context, way, "alice", "other"))
					.allMatch((outcome) -> outcome.startsWith("PERMISSION_DENIED"));
				assertThat(attempts(context, way, "bob", "other")).containsOnly("OK");
				assertThat(way.call(context, LockGrpc.getUnlockMethod(), UnlockRequest.getDefaultInstance(), Map.of()))
					.startsWith("UNAUTHENTICATED");
			}
		}
	}

	private static HttpResponse<String> inspect(ConfigurableApplicationContext context, String method)
			throws IOException, InterruptedException {
		int port = context.getBean(KvServer.class).port();
		HttpRequest request = HttpRequest
			.newBuilder(URI.create("http://localhost:" + port + "/console/api/inspect/" + method))
			.version(HttpClient.Version.HTTP_1_1)
			.header("Content-Type", "application/json")
			.POST(HttpRequest.BodyPublishers.ofString("{}"))
			.build();
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
	}

	/** Creates, reads, changes and deletes a key below a name. */
	private static List<String> attempts(ConfigurableApplicationContext context, WayIn way, String user, String name) {
		PutRequest put = put(name + "/key");
		ProclaimRequest create = ProclaimRequest.newBuilder()
			.setLeader(LeaderKey.newBuilder().setKey(put.getKey()))
			.build();
		LeaderRequest read = LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8(name)).build();
		UnlockRequest delete = UnlockRequest.newBuilder().setKey(put.getKey()).build();
		return List.of(way.call(context, ElectionGrpc.getProclaimMethod(), create, as(user)),
				way.call(context, ElectionGrpc.getLeaderMethod(), read, as(user)),
				way.call(context, KVGrpc.getPutMethod(), put, as(user)),
				way.call(context, LockGrpc.getUnlockMethod(), delete, as(user)));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Guarded {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

		@Bean
		KvGuard teams() {
			return KvGuard.nonBlocking((effect) -> {
				Authentication user = SecurityContextHolder.getContext().getAuthentication();
				if (user == null) {
					return false;
				}
				return AuthorityUtils.authorityListToSet(user.getAuthorities()).contains("ROLE_OPERATOR")
						|| effect.isWithin("teams/" + user.getName() + "/");
			});
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Wrapped {

		@Bean
		@GlobalServerInterceptor
		@SuppressWarnings("UnnecessaryMethodReference") // is the wrapper
		ServerInterceptor security(GrpcSecurity grpc) throws Exception {
			return new Reserved().security(grpc)::interceptCall;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Import(Reserved.class)
	static class Advised {

		/** Spring Boot only defines one for proxies of interfaces if it finds AspectJ. */
		@Bean(AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)
		@ConditionalOnBooleanProperty(name = "spring.aop.proxy-target-class", havingValue = false)
		static InfrastructureAdvisorAutoProxyCreator proxyCreator() {
			return new InfrastructureAdvisorAutoProxyCreator();
		}

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static Advisor everyInterceptor() {
			NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(
					(MethodInterceptor) MethodInvocation::proceed);
			advisor.setMappedName("interceptCall");
			return advisor;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Reserved {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc
				.authorizeRequests((requests) -> requests.methods("etcdserverpb.*/*")
					.hasAuthority("ROLE_OPERATOR")
					.allRequests()
					.permitAll())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

	}

}
