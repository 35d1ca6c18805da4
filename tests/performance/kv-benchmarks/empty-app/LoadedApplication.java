package dev.kvserver.empty;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvGuard;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.grpc.server.GlobalServerInterceptor;

/** The application whose rates are measured. Each profile adds one bean. */
@EnableAutoConfiguration
public class LoadedApplication {

	public static void main(String[] args) {
		SpringApplication.run(LoadedApplication.class, args);
	}

	@Bean
	@Profile("interceptor")
	@GlobalServerInterceptor
	ServerInterceptor emptyInterceptor() {
		return new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				return next.startCall(call, headers);
			}

		};
	}

	@Bean
	@Profile("guard")
	KvGuard guard() {
		return new SecretsGuard(false);
	}

	@Bean
	@Profile("non-blocking-guard")
	KvGuard nonBlockingGuard() {
		return new SecretsGuard(true);
	}

	@Bean
	@Profile("authenticator")
	KvAuthenticator authenticator() {
		return (call, headers) -> "agent";
	}

	@Bean
	@Profile("pool")
	GrpcServerExecutorProvider grpcExecutor() {
		ExecutorService pool = Executors.newWorkStealingPool();
		return () -> pool;
	}

	/** The guard of the manual. */
	private record SecretsGuard(boolean isNonBlocking) implements KvGuard {

		@Override
		public boolean allows(KvEffect effect) {
			return !effect.reads("secrets/") && !effect.writes("secrets/") && !effect.isAdministrative();
		}

	}

}
