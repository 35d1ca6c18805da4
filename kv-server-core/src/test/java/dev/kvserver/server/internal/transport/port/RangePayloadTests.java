package dev.kvserver.server.internal.transport.port;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.Simulations;

import static org.assertj.core.api.Assertions.assertThat;

class RangePayloadTests {

	@Test
	void theBytesAreThoseOfTheWholeMessage() {
		long seed = Simulations.seed();
		SplittableRandom random = new SplittableRandom(seed);
		for (int i = 0; i < 300; i++) {
			RangeResponse response = response(random);
			byte[] message = response.toByteArray();
			RangePayload payload = new RangePayload(response, message.length);
			ByteBuffer sent = ByteBuffer.allocate(payload.remaining());
			while (payload.remaining() > 0) {
				int bytes = Math.min(payload.remaining(), 1 + random.nextInt(20_000));
				payload.write(sent.array(), sent.position(), bytes);
				sent.position(sent.position() + bytes);
			}
			assertThat(sent.flip().get()).isZero();
			assertThat(sent.getInt()).isEqualTo(message.length);
			assertThat(sent.slice()).as("seed %d", seed).isEqualTo(ByteBuffer.wrap(message));
		}
	}

	private static RangeResponse response(SplittableRandom random) {
		RangeResponse.Builder response = RangeResponse.newBuilder()
			.setMore(random.nextBoolean())
			.setCount(random.nextInt(3));
		if (random.nextBoolean()) {
			response.setHeader(ResponseHeader.newBuilder().setRevision(random.nextInt(3)));
		}
		for (int keys = random.nextInt(50); keys > 0; keys--) {
			byte[] value = new byte[random.nextInt((random.nextInt(5) == 0) ? 50_000 : 300)];
			random.nextBytes(value);
			response.addKvs(KeyValue.newBuilder()
				.setKey(ByteString.copyFromUtf8("key" + keys))
				.setValue(ByteString.copyFrom(value))
				.setVersion(keys)
				.setLease(random.nextInt(2)));
		}
		return response.build();
	}

}
