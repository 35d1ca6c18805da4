package dev.kvserver.spring.session.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs generated programs with Tomcat's own sessions and with those in the store, and
 * reports the smallest program for each difference. Spring Session would be no control,
 * since it differs from Tomcat itself. The differences that the manual allows are marked
 * with "Allowed" where a step accounts for them.
 * <p>
 * {@code -Dkv.seed=N} repeats one program, and {@code -Dkv.programs=N} sets the length of
 * the long run.
 */
class GeneratedSessionTests {

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@Test
	void programsDoWhatTheyDoWithTomcat() {
		compare(1, 150, "kv.session.flush-mode=on-save");
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.session.flush-mode=on-save", "kv.session.flush-mode=immediate" })
	@Tag("spring")
	void programsDoWhatTheyDoWithTomcatInFull(String property) {
		compare(1000, Integer.getInteger("kv.programs", 2000), property);
	}

	private static void compare(long firstSeed, int programs, String property) {
		Long only = Long.getLong("kv.seed");
		long[] seeds = ((only != null) ? LongStream.of(only) : LongStream.range(firstSeed, firstSeed + programs))
			.toArray();
		try (Sites sites = new Sites(new Site(null), new Site(server.client(), property),
				new Site(server.client(), property))) {
			List<Set<Op>> known = new ArrayList<>();
			List<String> reports = new ArrayList<>();
			for (long seed : seeds) {
				Program program = Program.generate(seed);
				// Shrinking is slow, so each difference is only reported once.
				String difference = known.stream().noneMatch(program.words()::containsAll) ? sites.compare(program)
						: null;
				if (difference != null) {
					Program smallest = program.shrink((smaller) -> sites.compare(smaller) != null);
					known.add(smallest.words());
					String remaining = sites.compare(smallest);
					reports.add("With -Dkv.seed=%d:%n%s%n%s%n".formatted(seed, smallest,
							(remaining != null) ? remaining : "Only sometimes: " + difference));
				}
			}
			assertThat(reports).withFailMessage(() -> String.join("\n", reports)).isEmpty();
		}
	}

	private record Sites(Site tomcat, Site first, Site second) implements AutoCloseable {

		/** Returns the first difference, if there is one. */
		@Nullable String compare(Program program) {
			List<String> expected = Run.trace(program, this.tomcat, this.tomcat);
			List<String> actual = Run.trace(program, this.first, this.second);
			for (int line = 0; line < Math.min(expected.size(), actual.size()); line++) {
				if (!expected.get(line).equals(actual.get(line))) {
					return "Tomcat: %s%nStore:  %s".formatted(expected.get(line), actual.get(line));
				}
			}
			return expected.equals(actual) ? null : "Tomcat: %s%nStore:  %s".formatted(expected, actual);
		}

		@Override
		public void close() {
			List.of(this.tomcat, this.first, this.second).forEach(Site::close);
		}

	}

}
