package dev.kvserver.server.internal.support.metrics;

import dev.kvserver.server.internal.shared.report.MetricType;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class TextFormatTests {

	private final MetricRegistry registry = new MetricRegistry();

	@Test
	void familiesAreOrderedAndThoseWithoutSamplesAreOmitted() {
		this.registry.gauge("b_total", "A gauge.", () -> 7);
		this.registry.add("c", MetricType.COUNTER, "Nothing.", (sink) -> {
		});
		this.registry.add("a", MetricType.COUNTER, "Back\\slash\nand line", (sink) -> {
			sink.add(1, "x", "1", "y", "quote \" back \\ line \n");
			sink.add(1.5, "x", "2");
		});
		assertThat(TextFormat.write(this.registry.gather())).isEqualTo("""
				# HELP a Back\\\\slash\\nand line
				# TYPE a counter
				a{x="1",y="quote \\" back \\\\ line \\n"} 1
				a{x="2"} 1.5
				# HELP b_total A gauge.
				# TYPE b_total gauge
				b_total 7
				""");
		assertThat(this.registry.gather()).hasSize(3);
	}

	@Test
	void namesAreUnique() {
		this.registry.gauge("a", "One.", () -> 1);
		assertThatIllegalArgumentException().isThrownBy(() -> this.registry.gauge("a", "Two.", () -> 2))
			.withMessageContaining("a");
	}

}
