package dev.kvserver.client.internal.encryption;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/** Encrypted values and check values. No outcome depends on the random salt. */
class EnvelopeCipherFuzzTests extends DecoderFuzzing {

	private static final ByteString NAME = text("name");

	private static final ByteString PLAINTEXT = text("plaintext");

	private final EnvelopeCipher cipher = new EnvelopeCipher(List.of("a".repeat(32), "b".repeat(32)));

	private final ValueEncryption encryption = new ValueEncryption("", () -> List.of("01234567".repeat(4)));

	@Override
	protected List<ByteString> samples() {
		return List.of(this.cipher.encrypt(NAME, PLAINTEXT), this.encryption.checkValue(42));
	}

	@Override
	protected void decode(ByteString value) {
		long revision = this.encryption.checkedRevision(value);
		if (revision != 0) {
			assertThat(value.startsWith(this.encryption.checkValue(revision))).isTrue();
		}
		ByteString plaintext = this.cipher.decrypt(NAME, value);
		if (plaintext != null) {
			assertThat(plaintext).isEqualTo(PLAINTEXT);
		}
	}

}
