package dev.kvserver.server.internal.transport.http2;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.Simulations;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class StreamMapTests {

	@Test
	void behavesLikeAHashMap() {
		long seed = Simulations.seed();
		SplittableRandom random = new SplittableRandom(seed);
		StreamMap map = new StreamMap();
		Map<Integer, Http2Stream> model = new HashMap<>();
		Http2Connection connection = new TestConnection().connection;
		int last = -1;
		for (int i = 0; i < 20_000; i++) {
			if (random.nextInt(100) < ((i / 2_000 % 2 == 0) ? 70 : 30)) {
				last += 2 * (1 + random.nextInt(40));
				Http2Stream stream = new TestStream(connection, last);
				map.add(stream);
				model.put(last, stream);
			}
			else if (!model.isEmpty()) {
				Http2Stream gone = requireNonNull(model.remove(model.keySet().iterator().next()));
				assertThat(map.remove(gone)).as("seed %d", seed).isTrue();
				assertThat(map.remove(gone)).as("seed %d", seed).isFalse();
			}
			assertThat(map.size()).isEqualTo(model.size());
		}
		for (int id = 1; id <= last; id += 2) {
			assertThat(map.get(id)).as("seed %d", seed).isSameAs(model.get(id));
		}
		assertThat(map.all()).containsExactlyInAnyOrderElementsOf(model.values());
	}

	/** Otherwise a client could choose ids for which each search visits all streams. */
	@Test
	void idsAreHashedDifferentlyForEachConnection() {
		Http2Connection connection = new TestConnection().connection;
		List<StreamMap> maps = List.of(new StreamMap(), new StreamMap());
		for (int id = 1; id < 200; id += 2) {
			Http2Stream stream = new TestStream(connection, id);
			maps.forEach((map) -> map.add(stream));
		}

		assertThat(maps.get(0).all()).isNotEqualTo(maps.get(1).all());
	}

}
