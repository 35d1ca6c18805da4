package dev.kvserver.spring.boot.server.internal.grpc;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The services in a servlet container, which waits for active requests at shutdown, here
 * for longer than the timeout of this test.
 */
@Timeout(300)
@Tag("integration")
class KvGrpcServletBridgeTests {

	private final ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
		.web(WebApplicationType.SERVLET)
		.bannerMode(Banner.Mode.OFF)
		.run("--server.port=0", "--server.shutdown=graceful", "--spring.lifecycle.timeout-per-shutdown-phase=30m",
				"--kv.server.listen.addresses=127.0.0.1:0", "--spring.grpc.server.enabled=false",
				"--kv.server.grpc.expose-on-application-server=true");

	@AfterEach
	void close() {
		this.context.close();
	}

	@Test
	void openWatchEndsWhenTheContainerStops() throws Exception {
		String port = this.context.getEnvironment().getRequiredProperty("local.server.port");
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/watch")).build();
		InputStream body = HttpClient.newHttpClient().send(request, BodyHandlers.ofInputStream()).body();
		BufferedReader response = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
		assertThat(response.readLine()).isEqualTo("created");
		this.context.close();
		assertThat(response.readLine()).isEqualTo("UNAVAILABLE: etcdserver: server stopped");
	}

	/** Runs a watch in a request, as a servlet for gRPC does. */
	@RestController
	static class Requests implements AutoCloseable {

		private final Server server;

		private final ManagedChannel channel = InProcessChannelBuilder.forName("requests").build();

		Requests(List<BindableService> services) throws IOException {
			InProcessServerBuilder builder = InProcessServerBuilder.forName("requests");
			services.forEach(builder::addService);
			this.server = builder.build().start();
		}

		@GetMapping("/watch")
		ResponseBodyEmitter watch() {
			ResponseBodyEmitter emitter = new ResponseBodyEmitter(0L);
			WatchGrpc.newStub(this.channel)
				.watch(new LineWriter(emitter))
				.onNext(WatchRequest.newBuilder()
					.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
					.build());
			return emitter;
		}

		@Override
		public void close() {
			this.channel.shutdownNow();
			this.server.shutdownNow();
		}

	}

	/** Writes a line for each event of a watch. */
	private record LineWriter(ResponseBodyEmitter emitter) implements StreamObserver<WatchResponse> {

		private void write(String line) {
			try {
				this.emitter.send(line + "\n");
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		@Override
		public void onNext(WatchResponse response) {
			write("created");
		}

		@Override
		public void onError(Throwable failure) {
			Status status = Status.fromThrowable(failure);
			write(status.getCode() + ": " + status.getDescription());
			this.emitter.complete();
		}

		@Override
		public void onCompleted() {
			this.emitter.complete();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Requests.class)
	static class Application {

	}

}
