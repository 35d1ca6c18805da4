package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.testing.DecoderFuzzing;

/** Sessions, as they are after their decryption. */
class SessionRecordFuzzTests extends DecoderFuzzing {

	private static final SessionAccess ACCESS = new SessionAccess(Instant.EPOCH, Duration.ofMinutes(30),
			EvictionPriority.NEW, Set.of("index"), 10, 1);

	@Override
	protected List<ByteString> samples() {
		Instant time = Instant.parse("2030-01-01T00:00:00Z");
		return List.of(ACCESS.encode(), new SessionRecord("id", time, time, Duration.ofMinutes(30),
				Map.of("name", text("value")), Set.of("index"), EvictionPriority.NEW)
			.encode());
	}

	@Override
	protected void decode(ByteString value) {
		try {
			SessionRecord.decode(text("key"), value, ACCESS);
			SessionAccess session = SessionAccess.decode(text("key"), value);
			if (session != null) {
				session.hasEnded(Instant.EPOCH);
			}
		}
		catch (UnsupportedFormatException ex) {
			// Another release may have written it.
		}
	}

}
