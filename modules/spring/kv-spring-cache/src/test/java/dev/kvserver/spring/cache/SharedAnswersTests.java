package dev.kvserver.spring.cache;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import org.springframework.cache.Cache.ValueWrapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Whether a shared entry exists is decided by the store, and never by a local copy. */
class SharedAnswersTests {

	@AutoClose
	private final Instances instances = new Instances(true);

	private final Instance one = this.instances.start();

	private final Instance other = this.instances.start();

	@Test
	void outdatedCopyIsNotEvictedASecondTime() {
		outdateCopies();
		assertThat(this.other.cache().evictIfPresent("a")).isFalse();
		assertThat(this.other.cache().invalidate()).isFalse();
	}

	@Test
	void outdatedCopyDoesNotPreventAPut() {
		outdateCopies();
		assertThat(this.other.cache().putIfAbsent("a", "new")).isNull();
		assertThat(this.other.cache().get("a", String.class)).isEqualTo("new");
		assertThat(this.one.cache().putIfAbsent("a", "late")).extracting(ValueWrapper::get).isEqualTo("new");
	}

	@Test
	void failedEvictionComesBeforeAPut() {
		for (Runnable eviction : List.<Runnable>of(() -> this.one.cache().evictIfPresent("a"),
				this.one.cache()::invalidate)) {
			this.one.cache().put("a", "old");
			this.one.connection()
				.delayNextPutOrTransaction()
				.completeExceptionally(EtcdError.PERMISSION_DENIED.exception());
			assertThatExceptionOfType(KvException.class).isThrownBy(eviction::run);
			assertThat(this.one.cache().putIfAbsent("a", "new")).isNull();
			assertThat(this.one.cache().get("a", String.class)).isEqualTo("new");
		}
	}

	private void outdateCopies() {
		this.other.hold("a", "old");
		this.other.hold("b", "old");
		this.other.connection().set(State.WATCH_BEHIND);
		assertThat(this.one.cache().evictIfPresent("a")).isTrue();
		assertThat(this.one.cache().invalidate()).isTrue();
	}

	@Test
	void expiredValueIsAbsent() {
		this.one.cache().put("a", "old");
		this.one.cache().put("b", "old");
		this.other.timer().advance(Instances.TIME_TO_LIVE.multipliedBy(2));
		assertThat(this.other.cache().evictIfPresent("a")).isFalse();
		assertThat(this.one.cache().evictIfPresent("a")).isFalse();
		assertThat(this.other.cache().putIfAbsent("b", "new")).isNull();
	}

	@Test
	void thereIsNoAnswerWithoutTheStore() {
		Instance away = this.instances.start(Instances.SHORT_TIMEOUT);
		away.connection().set(State.DOWN);
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> away.cache().putIfAbsent("a", "one"));
	}

	@Test
	@DisabledIfSystemProperty(named = "kv.endpoint", matches = ".+", disabledReason = "etcd has no receipts")
	void answersSurviveALostResponse() {
		this.one.hold("b", "two");
		this.one.connection().loseNextResponse();
		assertThat(this.one.cache().putIfAbsent("a", "one")).isNull();
		for (boolean present : new boolean[] { true, false }) {
			this.one.connection().loseNextResponse();
			assertThat(this.one.cache().evictIfPresent("a")).isEqualTo(present);
			this.one.connection().loseNextResponse();
			assertThat(this.one.cache().invalidate()).isEqualTo(present);
		}
	}

}
