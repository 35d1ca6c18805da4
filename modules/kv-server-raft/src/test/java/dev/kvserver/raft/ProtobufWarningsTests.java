package dev.kvserver.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import com.alipay.sofa.jraft.rpc.CliRequests.ResetPeerRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ProtobufWarningsTests {

	/** Protobuf warns about each type once. No other test uses this one. */
	@Test
	void messagesOfJRaftCauseNoWarnings() throws InvalidProtocolBufferException {
		ProtobufWarnings.suppress();
		Logger logger = Logger.getLogger("com.google.protobuf.GeneratedMessage");
		Records records = new Records();
		logger.addHandler(records);
		try {
			ResetPeerRequest request = ResetPeerRequest.newBuilder()
				.setGroupId("a")
				.setPeerId("b")
				.addNewPeers("c")
				.build();
			assertThat(ResetPeerRequest.parseFrom(request.toByteArray())).isEqualTo(request);
			logger.warning("another warning");
		}
		finally {
			logger.removeHandler(records);
		}
		assertThat(records.messages).containsExactly("another warning");
	}

	private static final class Records extends Handler {

		private final List<String> messages = new ArrayList<>();

		@Override
		public void publish(LogRecord entry) {
			this.messages.add(entry.getMessage());
		}

		@Override
		public void flush() {
			// Nothing is buffered.
		}

		@Override
		public void close() {
			// Nothing is open.
		}

	}

}
