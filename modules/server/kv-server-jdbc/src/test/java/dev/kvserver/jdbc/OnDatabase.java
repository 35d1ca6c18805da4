package dev.kvserver.jdbc;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;

/** Tests of a cluster whose instances share a database. */
@SuppressWarnings("NullAway.Init")
abstract class OnDatabase {

	static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** Set by the subclass. */
	SharedDatabase database;

	ServerCluster cluster;

	@BeforeEach
	void createCluster(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 0);
	}

	KvServer startInstance() {
		return this.cluster.join(this.database.instance());
	}

	KvServer startInstance(BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> customizer) {
		return this.cluster.join(this.database.instance(customizer));
	}

	void closeClusterAndDatabase() {
		this.database.thaw();
		this.cluster.close();
		this.database.close();
	}

	static long put(KvServer instance, String key, String value) {
		return instance.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	/** Returns an empty key-value pair if the key does not exist. */
	static KeyValue get(KvServer instance, String key) {
		RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		return join(instance.store().range(request)).getKvsList()
			.stream()
			.findFirst()
			.orElse(KeyValue.getDefaultInstance());
	}

	static String value(KvServer instance, String key) {
		return get(instance, key).getValue().toStringUtf8();
	}

	static <T> T join(CompletableFuture<T> call) {
		return KvStore.await(call, TIMEOUT);
	}

	static long grant(KvServer instance, long seconds) {
		return join(instance.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build())).getID();
	}

	/** Returns the sum of a metric. */
	static double metric(KvServer instance, String name) {
		return requireNonNull(ServerInternals.of(instance).metric(name)).samples()
			.stream()
			.mapToDouble(MetricSample::value)
			.sum();
	}

}
