package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static dev.kvserver.spring.boot.test.KvChange.delete;
import static dev.kvserver.spring.boot.test.KvChange.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@ExtendWith(TestKvExtension.class)
class KvAssertTests {

	private final TestKv kv;

	KvAssertTests(TestKv kv) {
		this.kv = kv;
	}

	@Test
	void correctExpectationsOfAKeyAreAccepted() {
		long created = this.kv.put("a", "1");
		long changed = this.kv.put("a", "2");
		assertThat(this.kv).key("a")
			.exists()
			.hasValue("2")
			.hasCreateRevision(created)
			.hasModRevision(changed)
			.hasVersion(2)
			.hasLease(0)
			.and()
			.key("b")
			.doesNotExist()
			.and()
			.contains(Map.of("a", "2"))
			.hasRevision(changed);
	}

	@Test
	void wrongExpectationsOfAKeyAreReported() {
		this.kv.put("a", "1");
		KvKeyAssert a = assertThat(this.kv).key("a");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> a.hasValue("2"))
			.withMessageContainingAll("value of key <a>", "\"1\"", "\"2\"");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> a.hasModRevision(99))
			.withMessageContaining("mod revision of key <a>");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(a::doesNotExist)
			.withMessage("Expected no key <a>, but its value is <1>");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(a::hasLease)
			.withMessage("Expected key <a> to have a lease");
		KvKeyAssert b = assertThat(this.kv).key("b");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(b::exists)
			.withMessage("Expected a key <b>, but there is none");
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> assertThat(this.kv).isEmpty());
	}

	@Test
	void watchContainsChangesSinceTheStartOfTheTest() {
		this.kv.put("p/a", "1");
		this.kv.put("q/a", "1");
		this.kv.delete("p/a");
		assertThat(this.kv).watch("p/").emits(put("p/a", "1")).emits(delete("p/a")).emitsNothingMore();
		assertThat(this.kv).watch("").emits(put("p/a", "1"), put("q/a", "1"), delete("p/a"));
		assertThat(this.kv).watch("r/").emitsNothingMore();
	}

	@Test
	void watchContainsNoChangesFromBeforeTheTest() {
		assertThat(this.kv).watch("").emitsNothingMore();
	}

	@Test
	void watchContainsExpiredLeases() {
		this.kv.put("p/a", "1", this.kv.grantLease(Duration.ofSeconds(5)));
		this.kv.advance(Duration.ofSeconds(6));
		assertThat(this.kv).watch("p/").emits(put("p/a", "1"), delete("p/a"));
	}

	@Test
	void wrongExpectationsOfAWatchAreReported() {
		this.kv.put("p/a", "1");
		this.kv.put("p/b", "2");
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> assertThat(this.kv).watch("p/").emits(put("p/a", "2")))
			.withMessageContainingAll("changes below 'p/'", "put p/a=1", "put p/a=2");
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> assertThat(this.kv).watch("p/").emits(put("p/a", "1")).emitsNothingMore())
			.withMessageContaining("put p/b=2");
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> assertThat(this.kv).watch("p/")
				.within(Duration.ofMillis(1))
				.emits(put("p/a", "1"), put("p/b", "2"), delete("p/a")))
			.withMessageContaining("delete p/a");
	}

	@Test
	void watchOfCompactedHistoryIsReported() {
		this.kv.put("p/a", "1");
		this.kv.put("p/a", "2");
		this.kv.compactNow();
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> assertThat(this.kv).watch("p/").within(Duration.ofSeconds(30)).emits(put("p/a", "1")))
			.withMessageContaining("is compacted");
	}

}
