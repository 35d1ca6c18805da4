package dev.kvserver.spring.boot.server.autoconfigure;

import java.nio.charset.StandardCharsets;
import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.logging.logback.StructuredLogEncoder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The audit log in the formats of Spring Boot's structured logging. */
class StructuredAuditLogTests {

	private static final TxnRequest TRANSACTION = TxnRequest.newBuilder()
		.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("b\"{}"))))
		.addSuccess(RequestOp.newBuilder()
			.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("a/")).setRangeEnd(bytes("a0"))))
		.build();

	private final Logger logger = (Logger) LoggerFactory.getLogger("dev.kvserver.audit");

	private final ListAppender<ILoggingEvent> records = new ListAppender<>();

	@BeforeEach
	void collectRecords() {
		this.records.start();
		this.logger.addAppender(this.records);
		this.logger.setLevel(Level.INFO);
	}

	@AfterEach
	void restoreLogger() {
		this.logger.detachAppender(this.records);
		this.logger.setLevel(null);
	}

	@Test
	void recordsHaveTheUserTheMethodAndTheKeysAsFields() {
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.server.interceptors.audit=true",
					"kv.server.auth.enabled=true", "kv.server.auth.bcrypt-cost=4",
					"kv.server.auth.users.root.password=open-sesame")
			.run((context) -> call(context.getBean(KvServer.class).port()));

		List<String> ecs = encode("ecs");
		assertThat(ecs).hasSize(3).noneMatch((line) -> line.contains("open-sesame"));
		assertThat(ecs.get(0)).contains("""
				"kv":{"method":"etcdserverpb.Auth/Authenticate","keys":[]}""");
		assertThat(ecs.get(1)).contains("""
				"kv":{"user":"root","method":"etcdserverpb.KV/Txn","keys":["b\\\\x22{}","a/..a0"]}""");
		assertThat(ecs.get(2)).contains("user=? ", "\"kv\":{\"method\":\"etcdserverpb.KV/Txn\",");
		assertThat(encode("logstash").get(1)).contains("\"kv.user\":\"root\"", "\"kv.keys\":[");
	}

	private static void call(int port) {
		ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			String token = AuthGrpc.newBlockingStub(channel)
				.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("open-sesame").build())
				.getToken();
			assertThat(kv(channel, token).txn(TRANSACTION).getSucceeded()).isTrue();
			assertThatThrownBy(() -> kv(channel, "invalid").txn(TRANSACTION)).hasMessageStartingWith("UNAUTHENTICATED");
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static KVGrpc.KVBlockingStub kv(ManagedChannel channel, String token) {
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
		return KVGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	/** Uses Spring Boot's encoder directly, since its properties affect the whole JVM. */
	private List<String> encode(String format) {
		LoggerContext context = new LoggerContext();
		context.putObject(Environment.class.getName(), new StandardEnvironment());
		StructuredLogEncoder encoder = new StructuredLogEncoder();
		encoder.setContext(context);
		encoder.setFormat(format);
		encoder.start();
		return this.records.list.stream()
			.map((event) -> new String(encoder.encode(event), StandardCharsets.UTF_8))
			.toList();
	}

	private static ByteString bytes(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
