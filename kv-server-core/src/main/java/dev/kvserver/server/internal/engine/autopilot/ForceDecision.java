package dev.kvserver.server.internal.engine.autopilot;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.backup.History;

/**
 * The part of a {@link Decision} that says whether a member without a leader continues
 * alone. The operator asks for that by naming it, or by discarding the history of the
 * majority. It is refused while anything shows that the cluster lives, or has newer data.
 */
final class ForceDecision {

	static final String OPTION = "'kv.cluster.force-new-cluster' (etcd: --force-new-cluster)";

	/**
	 * How long the other members must have been unreachable. Longer than the JVM caches a
	 * failed DNS lookup.
	 */
	private static final Duration SILENCE = Duration.ofSeconds(13);

	private ForceDecision() {
	}

	/** Returns {@code otherwise} unless this replica is to force a new cluster. */
	static StartAction of(Situation now, StartAction otherwise) {
		Survey survey = now.survey();
		if (!survey.self().getHasData() || !(now.isNamedToForce() || isChosen(survey)) || survey.hasMajority()) {
			return otherwise;
		}
		String leaders = Survey.names(survey.others().filter(Survey::leads));
		if (!leaders.isEmpty()) {
			return refuse(leaders + " leads a cluster with another id");
		}
		for (Map.Entry<String, Survey.Silence> silent : survey.silent().entrySet()) {
			if (silent.getValue().isRefusal()) {
				return refuse(("a server at %s is alive, and may have a majority: %s. Mend that, and remove %s. "
						+ "If it is only the proxy of a lost member, stop it, or start an empty replica there")
					.formatted(silent.getKey(), silent.getValue().reason(), OPTION));
			}
		}
		if (survey.newest() == null || now.uptime().compareTo(SILENCE) < 0
				|| survey.silent().values().stream().anyMatch((each) -> each.duration().compareTo(SILENCE) < 0)) {
			return new StartAction.Wait("This member continues alone unless the others return within %d seconds"
				.formatted(SILENCE.toSeconds()), true);
		}
		String newer = Survey
			.names(survey.holders().filter((each) -> !each.getVacant() && Survey.isAhead(each, survey.self())));
		if (!newer.isEmpty()) {
			return refuse("this member lacks data that is on " + newer + ". Name the member with the newest data");
		}
		return Decision.admitted(now.admission(true), new StartAction.Force(
				now.isNamedToForce() ? OPTION + " names it" : "the history of the majority was discarded"));
	}

	private static StartAction refuse(String reason) {
		return new StartAction.Refuse("No cluster is forced, since " + reason, false);
	}

	/** Whether this member has the newest data of the history that the operator keeps. */
	private static boolean isChosen(Survey survey) {
		History own = Survey.history(survey.self());
		return survey.others().anyMatch((each) -> each.getDiscarding() && own.divergesFrom(Survey.history(each)))
				&& survey.isMajorityLost() && Objects.equals(survey.self(), survey.newest());
	}

	/**
	 * Whether this member must not vote yet, since another member is configured to force
	 * a new cluster. If that member does not respond, the wait is limited.
	 */
	static boolean holdsBack(Situation now) {
		String named = now.forcedMember();
		return named != null && !now.isNamedToForce()
				&& now.survey()
					.others()
					.filter((each) -> each.getPlace().getName().equals(named))
					.findFirst()
					.map(ReplicaState::getForcing)
					.orElse(now.uptime().compareTo(SILENCE.multipliedBy(2)) < 0);
	}

}
