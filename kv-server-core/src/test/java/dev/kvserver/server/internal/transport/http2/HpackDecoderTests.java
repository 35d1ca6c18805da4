package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.Simulations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class HpackDecoderTests {

	private final HpackDecoder decoder = new HpackDecoder();

	private final HeaderList fields = new HeaderList();

	private List<String> decode(byte[] block) {
		this.fields.begin(1 << 20);
		this.decoder.decode(block, 0, block.length, this.fields);
		List<String> decoded = new ArrayList<>();
		for (int i = 0; i < this.fields.count(); i++) {
			decoded.add(this.fields.get(i).name() + ": " + this.fields.get(i).value());
		}
		return decoded;
	}

	private List<String> decode(String hex) {
		return decode(HexFormat.of().parseHex(hex.replace(" ", "")));
	}

	/** RFC 7541, appendix C.4: three requests with Huffman codes and a growing table. */
	@Test
	void theExamplesOfTheStandardAreDecoded() {
		assertThat(decode("8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff")).containsExactly(":method: GET",
				":scheme: http", ":path: /", ":authority: www.example.com");
		assertThat(decode("8286 84be 5886 a8eb 1064 9cbf")).containsExactly(":method: GET", ":scheme: http", ":path: /",
				":authority: www.example.com", "cache-control: no-cache");
		assertThat(decode("8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf")).containsExactly(
				":method: GET", ":scheme: https", ":path: /index.html", ":authority: www.example.com",
				"custom-key: custom-value");
	}

	/** The newest field of the table has index 62. */
	@Test
	void repeatedBlocksAreDecodedWithTheCurrentTable() {
		assertThat(decode("40 0161 0162")).containsExactly("a: b");
		for (int i = 0; i < 4; i++) {
			assertThat(decode("be 00 0165 0166")).containsExactly("a: b", "e: f");
		}
		assertThat(decode("40 0163 0164")).containsExactly("c: d");
		for (int i = 0; i < 4; i++) {
			assertThat(decode("be 00 0165 0166")).containsExactly("c: d", "e: f");
		}
		assertThat(decode("20 3f e1 1f 00 0165 0166")).containsExactly("e: f");
		assertThatExceptionOfType(ConnectionError.class).isThrownBy(() -> decode("be 00 0165 0166"));
	}

	/** Uses Netty's encoder, values with any bytes, and tables of several sizes. */
	@ParameterizedTest
	@ValueSource(ints = { 0, 100, 1000, 4096 })
	void blocksOfNettysEncoderAreDecoded(int tableBytes) throws Http2Exception {
		long seed = Simulations.seed();
		SplittableRandom random = new SplittableRandom(seed);
		DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
		encoder.configuration().maxHeaderTableSize(tableBytes);
		for (int block = 0; block < 300; block++) {
			Http2Headers headers = new DefaultHttp2Headers(false);
			List<String> expected = new ArrayList<>();
			for (int i = random.nextInt(12); i >= 0; i--) {
				String name = "name-" + random.nextInt(20);
				byte[] value = new byte[random.nextInt(200)];
				random.nextBytes(value);
				String text = random.nextBoolean() ? "value-" + random.nextInt(5) : new String(value, ISO_8859_1);
				headers.add(name, new AsciiString(text.getBytes(ISO_8859_1)));
				expected.add(name + ": " + text);
			}
			ByteBuf bytes = Unpooled.buffer();
			encoder.encodeHeaders(1, headers, bytes);
			assertThat(decode(ByteBufUtil.getBytes(bytes))).as("seed %d", seed)
				.containsExactlyInAnyOrderElementsOf(expected);
		}
	}

	@Test
	void aFieldThatIsReferredToIsTheSameObject() {
		decode("4001 6101 62");
		HeaderField first = this.fields.get(0);
		decode("be");
		assertThat(this.fields.get(0)).isSameAs(first);
	}

	@ParameterizedTest
	@CsvSource({ "80, invalid index", "be, invalid index", "82 20, table size update within a block",
			"3f e2 1f, table size exceeds the limit", "40, the block ends within a field",
			"40 05 61, the block ends within a string", "ff ff ff ff ff 7f, integer too large",
			"40 81 ff 00, malformed Huffman code", "40 84 ff ff ff ff 00, malformed Huffman code",
			"40 82 1f ff 00, malformed Huffman code" })
	void malformedBlocksAreRefused(String hex, String reason) {
		assertThatExceptionOfType(ConnectionError.class).isThrownBy(() -> decode(hex))
			.withMessage(reason)
			.satisfies((error) -> assertThat(error.error()).isEqualTo(Http2Error.COMPRESSION_ERROR));
	}

	/** A few bytes can refer to a large field many times. */
	@Test
	void fieldsBeyondTheLimitAreCountedAndNotStored() {
		decode("4001 6105 6262 6262 62");
		byte[] block = new byte[10_000];
		Arrays.fill(block, (byte) 0xbe);
		this.fields.begin(1_000);
		this.decoder.decode(block, 0, block.length, this.fields);
		assertThat(this.fields.isTooLarge()).isTrue();
		assertThat(this.fields.sizeBytes()).isEqualTo(380_000);
		assertThat(this.fields.count()).isEqualTo(26);
	}

}
