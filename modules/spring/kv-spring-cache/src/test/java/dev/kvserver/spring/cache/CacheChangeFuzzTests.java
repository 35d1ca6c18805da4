package dev.kvserver.spring.cache;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.cache.internal.local.CacheChange;
import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/** The texts by which instances tell each other of changes. */
class CacheChangeFuzzTests extends DecoderFuzzing {

	@Override
	protected List<ByteString> samples() {
		return List.of(text("evict books Long:42"), text("put books ?sender"));
	}

	@Override
	protected void decode(ByteString value) {
		CacheChange change = CacheChange.parse(value.toStringUtf8());
		if (change != null) {
			assertThat(change.text("")).contains(change.cache());
		}
	}

}
