package dev.kvserver.client.internal.budget;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which leases an eviction takes if several instances write sessions. */
class EvictableLeasesTests {

	private static final int LOGIN_PAGES = 1;

	private static final int RETURNED = 3;

	private final TestServer server = new TestServer();

	private final KvClient client = KvClient.builder(this.server.server().store())
		.requestTimeout(Duration.ofMinutes(2))
		.build();

	private final ClientContext context = KvClient.contextOf(this.client);

	private final Instant deadline = Instant.now().plus(Duration.ofHours(1));

	private int sessions;

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@Test
	void loginPagesStayWhenAllInstancesGoOnToTheNextDeadline() {
		List<EvictableLeases> instances = Stream
			.generate(() -> new EvictableLeases(this.context, "sessions/", BudgetKind.SESSIONS))
			.limit(5)
			.toList();
		for (int step = 0; step < 2; step++) {
			for (EvictableLeases instance : instances) {
				write(instance, RETURNED, step);
				write(instance, LOGIN_PAGES, step);
			}
		}
		assertThat(instances.get(0).evict(0.1, true).join()).isPositive();
		assertThat(this.client.getAll("sessions/data/" + LOGIN_PAGES)).hasSize(10);
	}

	private void write(EvictableLeases instance, int rank, int step) {
		ByteString key = ByteString.copyFromUtf8("sessions/data/" + rank + "/" + this.sessions++);
		instance
			.write(this.context::txnAsync, new Eviction(rank, this.deadline.plusSeconds(32L * step)), 0, 0,
					(lease) -> TxnRequest.newBuilder().addSuccess(Requests.putOp(key, ByteString.EMPTY, lease.id())))
			.join();
	}

}
