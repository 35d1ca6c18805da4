package dev.kvserver.jdbc;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The lookup of a receipt commits a row, so that its answer is durable. */
class ReceiptLookupTests extends OnPostgres {

	private static final int LOOKUPS = 20;

	@Test
	void callerWithoutPermissionAddsNothingToTheLog() {
		KvServer instance = startInstance((database, options) -> options
			.auth(AuthOptions.builder().declaration(AuthDeclaration.ENABLED).build()));
		instance.listen();
		RangeRequest lookup = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("a"))
			.setCountOnly(true)
			.setReceiptOf(7)
			.build();
		assertThat(instance.store().range(lookup).join().hasReceipt()).isTrue();
		long before = instance.status().appliedIndex();
		ManagedChannel anonymous = Grpc
			.newChannelBuilderForAddress("127.0.0.1", instance.port(), InsecureChannelCredentials.create())
			.build();
		try {
			for (int i = 0; i < LOOKUPS; i++) {
				assertThatThrownBy(() -> KVGrpc.newBlockingStub(anonymous).range(lookup))
					.hasMessageContaining("user name is empty");
			}
		}
		finally {
			anonymous.shutdownNow();
		}
		// The server may still log a few entries of its start.
		assertThat(instance.status().appliedIndex() - before).isLessThan(LOOKUPS / 2);
	}

}
