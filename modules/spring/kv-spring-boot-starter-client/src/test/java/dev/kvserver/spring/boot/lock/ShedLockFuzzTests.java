package dev.kvserver.spring.boot.lock;

import java.time.Instant;
import java.util.List;

import com.google.protobuf.ByteString;

import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.DecoderFuzzing;

/** The end of a lock of ShedLock. Any other value is a lock that has not ended. */
class ShedLockFuzzTests extends DecoderFuzzing {

	@Override
	protected List<ByteString> samples() {
		return List.of(text("2030-01-01T00:00:00.123Z holder=a"), text(Instant.MAX.toString()),
				text(Instant.MIN.toString()));
	}

	@Override
	protected void decode(ByteString value) {
		KvLockProvider.hasEnded(KeyValue.newBuilder().setValue(value).build());
	}

}
