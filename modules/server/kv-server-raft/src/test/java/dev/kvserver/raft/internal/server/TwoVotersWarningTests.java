package dev.kvserver.raft.internal.server;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.common.collect.Maps;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.options.PeerOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TwoVotersWarningTests {

	private int voters = 2;

	private long nanos;

	@Test
	void clusterThatWasFormedByTwoIsReportedSoonAndOnce() {
		TwoVotersWarning warning = warning("a", "b");
		assertThat(logsAfter(warning, 5)).isTrue();
		assertThat(logsAfter(warning, 600)).isFalse();
	}

	@Test
	void replacementOfAMemberIsOnlyReportedIfItDoesNotEnd() {
		TwoVotersWarning warning = warning("a", "b", "c");
		assertThat(logsAfter(warning, 299)).isFalse();
		this.voters = 3;
		assertThat(logsAfter(warning, 600)).isFalse();
		this.voters = 2;
		assertThat(logsAfter(warning, 299)).isFalse();
		assertThat(logsAfter(warning, 1)).isTrue();
	}

	private TwoVotersWarning warning(String... names) {
		PeerOptions peers = PeerOptions
			.builder(Maps.toMap(List.of(names), (name) -> List.of("http://" + name + ":2380")))
			.build();
		return new TwoVotersWarning(() -> Collections.nCopies(this.voters, Member.getDefaultInstance()), peers,
				() -> this.nanos);
	}

	private boolean logsAfter(TwoVotersWarning warning, int seconds) {
		this.nanos += TimeUnit.SECONDS.toNanos(seconds);
		return warning.doWork() > 0;
	}

}
