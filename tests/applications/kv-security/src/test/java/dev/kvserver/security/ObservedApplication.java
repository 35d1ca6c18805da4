package dev.kvserver.security;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import org.slf4j.LoggerFactory;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;
import org.springframework.grpc.server.service.GrpcService;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/**
 * An application that starts, prints facts about itself, and stops. Its class path and
 * its further sources decide what kind of application it is.
 */
@EnableAutoConfiguration
class ObservedApplication {

	static final String FACT = "fact: ";

	public static void main(String[] args) throws Exception {
		try (ConfigurableApplicationContext context = SpringApplication.run(ObservedApplication.class, args)) {
			for (String name : ImportCandidates.load(AutoConfiguration.class, null)) {
				if (context.containsBean(name) && !name.startsWith("dev.kvserver.")) {
					print("applies " + ClassUtils.getShortName(name));
				}
			}
			print("executors " + List.of(context.getBeanNamesForType(Executor.class)));
			printListeningSockets(context.getEnvironment().getProperty("local.kv.server.port", Integer.class, 0));
			String webPort = context.getEnvironment().getProperty("local.server.port");
			if (webPort != null) {
				for (String path : List.of("/", "/actuator/health", "/actuator/kv", "/v3/kv/range")) {
					print("GET " + path + " " + status(webPort, "GET", path, ""));
					print("POST " + path + " " + status(webPort, "POST", path, ""));
				}
			}
			String clientPort = context.getEnvironment().getProperty("local.kv.server.port");
			if (clientPort != null) {
				print("anonymous put " + status(clientPort, "POST", "/v3/kv/put", "{\"key\":\"YQ==\"}"));
			}
		}
	}

	/** Asks Linux, so that no server can be overlooked. */
	private static void printListeningSockets(int clientPort) throws IOException {
		Set<String> descriptors = new HashSet<>();
		for (File descriptor : requireNonNull(new File("/proc/self/fd").listFiles())) {
			try {
				descriptors.add(Files.readSymbolicLink(descriptor.toPath()).toString());
			}
			catch (NoSuchFileException ex) {
				// It was closed meanwhile.
			}
		}
		List<String> sockets = new ArrayList<>();
		for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
			sockets.addAll(Files.exists(table) ? Files.readAllLines(table) : List.of());
		}
		// The columns are the local address, the state, which is 0A for listening, and
		// the inode.
		List<String> own = sockets.stream()
			.map((line) -> line.trim().split(" +", -1))
			.filter((columns) -> columns[3].equals("0A") && descriptors.contains("socket:[" + columns[9] + "]"))
			.map((columns) -> columns[1])
			.distinct()
			.toList();
		long others = own.stream().filter((address) -> !address.endsWith(":%04X".formatted(clientPort))).count();
		print("other ports " + others);
		if (own.size() > others) {
			print("client port");
		}
	}

	private static int status(String port, String method, String path, String body)
			throws IOException, InterruptedException {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.version(HttpClient.Version.HTTP_1_1)
			.method(method, HttpRequest.BodyPublishers.ofString(body))
			.build();
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
	}

	private static void print(String fact) {
		LoggerFactory.getLogger(ObservedApplication.class).info(FACT + fact);
	}

	/** Builds its own gRPC server from all service beans. */
	static class OwnServer {

		@Bean
		BindableService orders() {
			return () -> ServerServiceDefinition.builder("app.Orders").build();
		}

		@Bean(initMethod = "start", destroyMethod = "shutdownNow")
		Server server(ApplicationContext context) {
			NettyServerBuilder builder = NettyServerBuilder
				.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
			context.getBeansOfType(BindableService.class).values().forEach(builder::addService);
			Server server = builder.build();
			server.getServices().forEach((service) -> print("serves " + service.getServiceDescriptor().getName()));
			return server;
		}

	}

	/** Lets Spring inject the interceptors for a server whose services are no beans. */
	static class OwnInterceptors {

		OwnInterceptors(Map<String, ServerInterceptor> interceptors) {
			print("injects " + interceptors.keySet());
		}

	}

	/** Uses Spring Boot's gRPC server. */
	static class BootServer {

		@GrpcService
		BindableService orders() {
			return () -> ServerServiceDefinition.builder("app.Orders").build();
		}

		@EventListener
		void started(GrpcServerStartedEvent event) {
			event.getServer()
				.getServices()
				.forEach((service) -> print("serves " + service.getServiceDescriptor().getName()));
		}

	}

	/** Extends the KV server. */
	static class Extensions {

		@Bean
		KvGuard guard() {
			return (effect) -> effect.isReadOnly();
		}

		@Bean
		KvServerInterceptor interceptor() {
			return new KvServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					print("intercepts " + call.getMethodDescriptor().getBareMethodName());
					return next.startCall(call, headers);
				}

			};
		}

	}

}
