package dev.kvserver.jdbc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A database of its own for each test, on one server for each class. */
@Tag("database")
abstract class OnPostgres extends OnDatabase {

	static Postgres server;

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
		this.database = new SharedDatabase(server);
	}

	@AfterEach
	void stopInstances() {
		closeClusterAndDatabase();
	}

	void awaitSnapshot() {
		this.database.execute("UPDATE kv_snapshot SET created = created - INTERVAL '1 hour'");
		await("a snapshot").until(() -> this.database
			.number("SELECT COUNT(*) FROM kv_snapshot WHERE part = 0 AND created > now() - INTERVAL '1 hour'") > 0);
	}

	/** Returns the limits from which clients derive their budgets. */
	static List<SpaceLimit> limits(KvServer instance) {
		RangeRequest request = Requests.prefix(ByteString.copyFromUtf8("key"))
			.setCountOnly(true)
			.setReportSpace(true)
			.build();
		return join(instance.store().range(request)).getSpaceReport().getLimitsList();
	}

	/** Returns the megabytes to which a refusal says to raise a property. */
	static long advisedMegabytes(Throwable refusal, String property) {
		Matcher advice = Pattern.compile(Pattern.quote(property) + "' \\(.*?\\) to at least (\\d+)MB")
			.matcher(String.valueOf(refusal.getMessage()));
		assertThat(advice.find()).as(refusal.getMessage()).isTrue();
		return Long.parseLong(advice.group(1));
	}

	static void assertFails(CompletableFuture<?> call, EtcdError error) {
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> join(call))
			.extracting(EtcdException::error)
			.isEqualTo(error);
	}

	static PutRequest putOf(String key, String value) {
		return PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8(value))
			.build();
	}

}
