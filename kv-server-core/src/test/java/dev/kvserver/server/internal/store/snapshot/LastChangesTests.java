package dev.kvserver.server.internal.store.snapshot;

import java.util.stream.LongStream;

import com.google.common.primitives.Longs;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LastChangesTests {

	@Test
	void deletedKeysAreForgottenAndOthersRemain() {
		LastChanges last = new LastChanges();
		for (long key = 1; key <= 20_000; key++) {
			last.put(Longs.toByteArray(key), key);
			last.put(Longs.toByteArray(-key), LastChanges.DELETED);
		}
		assertThat(last.get(Longs.toByteArray(-1))).isZero();
		assertThat(LongStream.rangeClosed(1, 20_000)).allMatch((key) -> last.get(Longs.toByteArray(key)) == key);
	}

}
