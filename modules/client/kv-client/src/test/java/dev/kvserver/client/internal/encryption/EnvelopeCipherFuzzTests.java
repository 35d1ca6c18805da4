package dev.kvserver.client.internal.encryption;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/** Encrypted values. No outcome depends on the random salt. */
class EnvelopeCipherFuzzTests extends DecoderFuzzing {

	private static final ByteString NAME = text("name");

	private static final ByteString PLAINTEXT = text("plaintext");

	private final EnvelopeCipher cipher = new EnvelopeCipher(List.of("a".repeat(32), "b".repeat(32)));

	@Override
	protected List<ByteString> samples() {
		return List.of(this.cipher.encrypt(NAME, PLAINTEXT));
	}

	@Override
	protected void decode(ByteString value) {
		ByteString plaintext = this.cipher.decrypt(NAME, value);
		if (plaintext != null) {
			assertThat(plaintext).isEqualTo(PLAINTEXT);
		}
	}

}
