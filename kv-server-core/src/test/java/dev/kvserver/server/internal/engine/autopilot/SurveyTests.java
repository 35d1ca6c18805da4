package dev.kvserver.server.internal.engine.autopilot;

import java.util.List;
import java.util.Map;

import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SurveyTests {

	/** Members that DNS records list have numbers instead of their names. */
	@Test
	void voterIsRecognizedByItsUrlOrItsName() {
		ReplicaState self = ReplicaState.newBuilder()
			.setPlace(place("a", "a"))
			.addVoters(place("a", "a"))
			.addVoters(place("0", "b"))
			.build();
		Survey survey = new Survey(List.of(self), Map.of(), true);
		assertThat(survey.isVoter(place("b", "b"))).isTrue();
		assertThat(survey.isVoter(place("a", "moved"))).isTrue();
		assertThat(survey.isVoter(place("c", "c"))).isFalse();
	}

	private static Place place(String name, String host) {
		return Place.newBuilder().setName(name).addPeerUrls("http://" + host + ":2380").build();
	}

}
