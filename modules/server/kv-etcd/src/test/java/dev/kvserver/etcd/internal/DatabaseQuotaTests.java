package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.testing.Postgres;

import static org.assertj.core.api.Assertions.assertThat;

/** The quota of instances of the command that share a database. */
@Tag("database")
class DatabaseQuotaTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@AutoClose
	private static final Postgres postgres = Postgres.create("fsync=off");

	private final String url = postgres.url(postgres.createDatabase());

	private final List<KvServer> instances = new ArrayList<>();

	@AfterEach
	void stopInstances() {
		for (KvServer instance : this.instances) {
			instance.close();
			DatabaseFlags.closePool(instance.options());
		}
	}

	@Test
	void quotaThatIsTooLowForTheDataFailsTheStartAndTheAdvisedOneWorks(@TempDir Path directory) throws Exception {
		KvServer raised = start(20 << 20);
		for (int i = 0; i < 5; i++) {
			raised.store().put("key" + i, ByteString.copyFrom(new byte[1_000_000]), TIMEOUT);
		}

		Call rollback = Call.of(directory, variables(4 << 20));

		assertThat(rollback.code()).isOne();
		assertThat(rollback.end()).contains("would lower the quota", "--quota-backend-bytes");
		assertThat(raised.status().space().quota()).isEqualTo(20 << 20);
		long advised = Long.parseLong(rollback.end().replaceFirst(".*at least \\d+MB \\((\\d+) bytes.*", "$1"));
		start(advised);
		raised.store().put("still", ByteString.copyFromUtf8("accepted"), TIMEOUT);
		assertThat(raised.status().space().quota()).isEqualTo(advised);
	}

	private KvServer start(long quotaBytes) throws FlagException, FatalException {
		FlagValues values = new FlagValues();
		EnvironmentVariables.read(variables(quotaBytes), values);
		DatabaseFlags.check(values);
		KvServer instance = KvServer.open(ServerOptions.of(values, null, null));
		this.instances.add(instance);
		return instance;
	}

	private Map<String, String> variables(long quotaBytes) {
		return Map.of("ETCD_DATABASE_URL", this.url, "ETCD_DATABASE_USER", Postgres.USER, "ETCD_DATABASE_PASSWORD",
				Postgres.PASSWORD, "ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:0", "ETCD_ADVERTISE_CLIENT_URLS",
				"http://127.0.0.1:0", "ETCD_QUOTA_BACKEND_BYTES", Long.toString(quotaBytes));
	}

}
