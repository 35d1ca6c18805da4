package dev.kvserver.jdbc;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.jdbc.Instances.join;
import static dev.kvserver.jdbc.Instances.value;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A database of its own for each test, on one server for each class. */
@Tag("database")
abstract class OnPostgres {

	static Postgres server;

	Instances instances;

	@BeforeAll
	static void startServer() {
		server = Postgres.create("fsync=off");
	}

	@AfterAll
	static void stopServer() {
		server.close();
	}

	@BeforeEach
	void createDatabase() {
		this.instances = new Instances(server);
	}

	@AfterEach
	void stopInstances() {
		this.instances.close();
	}

	static void assertFails(CompletableFuture<?> call, EtcdError error) {
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> join(call))
			.extracting(EtcdException::error)
			.isEqualTo(error);
	}

	/** After a long outage, calls are refused until the instance has connected again. */
	static void awaitDatabase(KvServer instance) {
		await("the database").until(() -> instance.status().leaderId() != 0);
	}

	static PutRequest putOf(String key, String value) {
		return PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8(value))
			.build();
	}

}
