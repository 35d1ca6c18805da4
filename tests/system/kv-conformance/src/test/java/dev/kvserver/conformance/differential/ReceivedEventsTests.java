package dev.kvserver.conformance.differential;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReceivedEventsTests {

	private final ReceivedEvents events = new ReceivedEvents();

	@Test
	void joinedRevisionsEqualSeparateOnes() {
		ReceivedEvents joined = new ReceivedEvents();
		assertThat(joined.add(response(2, 3, 4).build(), 4)).isNull();
		assertThat(this.events.add(response(2).build(), 4)).isNull();
		assertThat(this.events.add(response(3).build(), 4)).isNull();
		assertThat(joined.takeBefore(0, 4)).hasSize(2).isEqualTo(this.events.takeBefore(0, 4));
		assertThat(joined.takeBefore(0, 5)).hasSize(1);
	}

	@Test
	void onlyFragmentsMaySplitARevision() {
		assertThat(this.events.add(response(2).setFragment(true).build(), 3)).isNull();
		assertThat(this.events.add(response(2, 3).build(), 3)).isNull();
		assertThat(this.events.add(response(3).build(), 3)).isEqualTo("revision 3 is split or repeated");
	}

	private static WatchResponse.Builder response(long... revisions) {
		WatchResponse.Builder response = WatchResponse.newBuilder();
		for (long revision : revisions) {
			response.addEventsBuilder().getKvBuilder().setModRevision(revision);
			response.getHeaderBuilder().setRevision(revision);
		}
		return response;
	}

}
