package dev.kvserver.reactive;

import java.security.Principal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.spring.session.ReactiveKvSessionRepository;
import dev.kvserver.testing.Waiting;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;

/** An application with a login, sessions and a rate limit. */
@EnableAutoConfiguration
class ReactiveShop {

	private static final BucketConfiguration DAILY = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(20).refillGreedy(20, Duration.ofDays(1)))
		.build();

	@Bean
	SecurityWebFilterChain security(ServerHttpSecurity http) {
		return http.authorizeExchange((all) -> all.pathMatchers("/logins").authenticated().anyExchange().permitAll())
			.csrf(ServerHttpSecurity.CsrfSpec::disable)
			.formLogin(Customizer.withDefaults())
			.build();
	}

	@Bean
	RouterFunction<ServerResponse> routes(ObjectProvider<ReactiveKvSessionRepository> sessions,
			AsyncProxyManager<String> buckets) {
		return RouterFunctions.route().GET("/visit/{bytes}", (request) -> text(request.session().map((session) -> {
			session.getAttributes().put("basket", new byte[Integer.parseInt(request.pathVariable("bytes"))]);
			int visits = session.getAttributeOrDefault("visits", 0) + 1;
			session.getAttributes().put("visits", visits);
			return visits;
		})))
			.GET("/logins",
					(request) -> text(request.principal()
						.map(Principal::getName)
						.flatMap(sessions.getObject()::findByPrincipalName)
						.map((found) -> found.size())))
			.GET("/leave",
					(request) -> text(request.session().flatMap((session) -> session.invalidate()).thenReturn("bye")))
			.GET("/limited/{name}",
					(request) -> text(Mono.fromFuture(buckets
						.getProxy(request.pathVariable("name"), () -> CompletableFuture.completedFuture(DAILY))
						.tryConsume(1))))
			.GET("/wait", (request) -> {
				Waiting.pause(Duration.ofMillis(1));
				return text(Mono.just("waited"));
			})
			.build();
	}

	private static Mono<ServerResponse> text(Mono<?> value) {
		return value.flatMap((body) -> ServerResponse.ok().bodyValue(body.toString()));
	}

}
