package dev.kvserver.api.internal;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CausesTests {

	@Test
	void aCycleOfCausesIsListedOnceFromTheOutside() {
		Exception inner = new Exception("inner");
		Exception outer = new Exception("outer", inner);
		inner.initCause(outer);

		assertThat(Causes.of(outer)).extracting(Throwable::getMessage).containsExactly("outer", "inner");
	}

}
