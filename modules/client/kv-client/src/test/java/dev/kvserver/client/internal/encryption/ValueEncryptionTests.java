package dev.kvserver.client.internal.encryption;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ValueEncryptionTests {

	private static final String OLD = "old-0123456789abcdef0123456789abcdef";

	private static final String NEW = "new-0123456789abcdef0123456789abcdef";

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final ByteString TEXT = ByteString.copyFromUtf8("private");

	private static ValueEncryption with(String... secrets) {
		return new ValueEncryption("app/", () -> List.of(secrets));
	}

	/** The value was computed with the HKDF and the AES-GCM of Node.js. */
	@Test
	void formatStaysReadable() {
		assertThat(with(OLD).decrypt(KEY,
				ByteString.fromHex("010175f8f7b1ec5e12fe01c7b82cd9d328b2291afdf8863522cb5460ce258cb009"
						+ "76cf392e80d23cbb432de94bc6678d327f70fbb0fc2df9ee4463968b446ee266dc"
						+ "9d806a8f101002e7e4cc34764f4e227e2b46bacb9fdf289db0d4cc29f7fc85")))
			.isEqualTo(TEXT);
	}

	/**
	 * Stored keys depend on both. The expected values come from Python's {@code hmac}.
	 */
	@Test
	void fingerprintAndSecretOfRateLimitsNeverChange() {
		ValueEncryption encryption = new ValueEncryption("", () -> List.of(OLD));
		assertThat(encryption.fingerprints()).containsExactly("3523c2e3faba5899ec9ae367df2bdae2");
		assertThat(encryption.rateLimitSecrets()).containsExactly("021594162a2168a38e2ee24dbc3ac6c9");
	}

	@Test
	void secretDoesNotDependOnLineEndsMarkOrSpacing() {
		for (String saved : SavedFiles.variants(OLD + SavedFiles.SPACING)) {
			assertThat(with(OLD).decrypt(KEY, with(saved).encrypt(KEY, TEXT))).as(saved).isEqualTo(TEXT);
			assertThat(with(saved).decrypt(KEY, with(OLD).encrypt(KEY, TEXT))).as(saved).isEqualTo(TEXT);
		}
	}

	/** The cipher takes a secret literally, as the first release did. */
	@Test
	void valuesAreSharedWithAReleaseThatKeepsTheMark() {
		String marked = SavedFiles.MARK + OLD;
		EnvelopeCipher literal = new EnvelopeCipher(List.of(marked));
		ByteString bound = ByteString.copyFromUtf8("app/key");
		assertThat(with(marked).decrypt(KEY, literal.encrypt(bound, TEXT))).isEqualTo(TEXT);
		assertThat(with(OLD, marked).decrypt(KEY, literal.encrypt(bound, TEXT))).isEqualTo(TEXT);
		assertThat(literal.decrypt(bound, with(marked).encrypt(KEY, TEXT))).isEqualTo(TEXT);
		assertThat(with(marked).fingerprintsToRecord()).containsAll(literal.fingerprints());
	}

	@Test
	void valueIsBoundToItsKeyNamespaceAndSecret() {
		ByteString value = with(OLD).encrypt(KEY, TEXT);
		assertThat(value).hasSize(TEXT.size() + 90).isNotEqualTo(with(OLD).encrypt(KEY, TEXT));
		assertThat(with(OLD).decrypt(KEY, value)).isEqualTo(TEXT);
		assertThat(with(OLD).decrypt(KEY.concat(KEY), value)).isNull();
		assertThat(with(NEW).decrypt(KEY, value)).isNull();
		assertThat(new ValueEncryption("other/", () -> List.of(OLD)).decrypt(KEY, value)).isNull();
	}

	@Test
	void eachChangedBitAndTruncationIsRejected() {
		ValueEncryption encryption = with(OLD);
		ByteString value = encryption.encrypt(KEY, TEXT);
		for (int i = 0; i < value.size(); i++) {
			assertThat(encryption.decrypt(KEY, value.substring(0, i))).isNull();
			for (int bit = 0; bit < Byte.SIZE; bit++) {
				byte[] changed = value.toByteArray();
				changed[i] = (byte) (changed[i] ^ (1 << bit));
				assertThat(encryption.decrypt(KEY, ByteString.copyFrom(changed))).isNull();
			}
		}
		assertThat(encryption.rejected()).isEqualTo(9L * value.size());
	}

	@Test
	void authenticValueOfALaterFormatIsNotAbsent() throws Exception {
		ByteString later = new EnvelopeCipher(List.of(OLD)).encrypt(KEY, TEXT, 99);
		try (TestServer server = new TestServer();
				KvClient client = KvClient.builder(server.server().store())
					.requestTimeout(TwoInstances.LONG)
					.secrets(() -> List.of(OLD))
					.build()) {
			KvValues<String> values = KvValues.of(client, "", KvCodec.text()).encrypted();
			client.put("key", later);
			for (Runnable call : List.<Runnable>of(() -> values.get("key"), () -> values.list(1, null),
					() -> values.putIfAbsent("key", "new"), () -> values.update("key", (old) -> "new"))) {
				assertThatThrownBy(call::run).hasMessageContaining("'key' has format level 99");
			}
			assertThat(client.get("key")).extracting(KvEntry::value).isEqualTo(later);

			values.put("other", "readable");
			BlockingQueue<KvTypedEntry<String>> seen = new LinkedBlockingQueue<>();
			values.watchWithInitialValues(seen::add);
			assertThat(seen.poll(1, TimeUnit.MINUTES)).extracting(KvTypedEntry::value).isEqualTo("readable");
			assertThat(values.delete("key")).isTrue();
		}
	}

	@Test
	void instancesOfARollingUpdateReadEachOthersValues() {
		for (String secret : List.of(OLD, NEW)) {
			assertThat(with(secret).decrypt(KEY, with(NEW, OLD).encrypt(KEY, TEXT))).isEqualTo(TEXT);
			assertThat(with(NEW, OLD).decrypt(KEY, with(secret).encrypt(KEY, ByteString.EMPTY))).isEmpty();
		}
	}

	@Test
	void secretMustExistAndBeStrong() {
		assertThatIllegalStateException().isThrownBy(with()::requireSecret)
			.withMessageContaining("KvClientBuilder.secrets");
		assertThatIllegalArgumentException().isThrownBy(with("a".repeat(40))::requireSecret);
	}

}
