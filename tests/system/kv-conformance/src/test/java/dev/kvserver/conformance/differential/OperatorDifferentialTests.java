package dev.kvserver.conformance.differential;

import java.util.EnumSet;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.history.History;
import dev.kvserver.conformance.history.History.Feature;
import dev.kvserver.conformance.history.Step;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Random histories of keys and leases, while alarms are activated and disarmed, learners
 * are added, changed and removed, the health is read, and both servers are killed and
 * restarted.
 */
@Tag("more-clients")
class OperatorDifferentialTests {

	private static final int STEPS = Integer.getInteger("kv.operator.steps", 3_000);

	private static final int STEPS_PER_RESTART = 800;

	private static final List<String> PATHS = List.of("/health", "/health?serializable=true", "/health?exclude=NOSPACE",
			"/health?exclude=CORRUPT", "/health?exclude=NOSPACE&exclude=CORRUPT", "/health?exclude=x", "/readyz",
			"/readyz?verbose", "/readyz?exclude=data_corruption&verbose", "/readyz/data_corruption",
			"/readyz/linearizable_read?verbose", "/livez", "/livez?verbose&exclude=serializable_read");

	private final Transcript transcript = new Transcript();

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void bothServersAnswerTheSame(long seed) {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).isTrue();
		try (ServerUnderTest reference = EtcdProcess.startFast(EtcdBinary.reference());
				ServerUnderTest candidate = Candidates.start(true);
				OperatorSide left = new OperatorSide(reference);
				OperatorSide right = new OperatorSide(candidate)) {
			play(Long.getLong("kv.seed", seed), left, right);
		}
		// The run must contain alarms, and members that were added and removed.
		assertThat(this.transcript.counts()).containsKeys("etcdserverpb.KV/Put OK", "etcdserverpb.KV/Put DATA_LOSS",
				"etcdserverpb.KV/Put RESOURCE_EXHAUSTED", "etcdserverpb.Cluster/MemberAdd OK",
				"etcdserverpb.Cluster/MemberRemove OK", "etcdserverpb.Cluster/MemberUpdate OK");
	}

	private void play(long seed, OperatorSide left, OperatorSide right) {
		Dice dice = new Dice(seed);
		OperatorSteps operators = new OperatorSteps(dice);
		History history = new History(seed, EnumSet.of(Feature.LEASES));
		for (int i = 1; i <= STEPS; i++) {
			int kind = dice.below(100);
			if (i % STEPS_PER_RESTART == 0) {
				this.transcript.step("restart");
				left.restart();
				right.restart();
				history.state().restarted();
			}
			else if (kind < 60 && history.next() instanceof Step.Ask ask) {
				history.state().observe(ask.call(), ask((side) -> ask.call(), left, right));
			}
			else if (kind < 92) {
				Function<OperatorSide, Call> call = operators.next();
				Call leftCall = call.apply(left);
				operators.observe(leftCall, ask(call, left, right));
			}
			else {
				get(dice.pick(PATHS), operators.hasSeveralAlarms(), left, right);
			}
		}
	}

	private Outcome ask(Function<OperatorSide, Call> call, OperatorSide left, OperatorSide right) {
		Call leftCall = call.apply(left);
		this.transcript.step(leftCall.toString());
		Outcome leftOutcome = left.run(leftCall);
		Outcome rightOutcome = right.run(call.apply(right));
		List<String> differences = Differences.between(leftCall, OperatorSide.withoutMembers(leftOutcome),
				OperatorSide.withoutMembers(rightOutcome));
		if (differences.isEmpty() && !left.members(leftOutcome).equals(right.members(rightOutcome))) {
			differences = List.of(left.members(leftOutcome) + " | " + right.members(rightOutcome));
		}
		if (!differences.isEmpty()) {
			throw this.transcript.difference(leftCall.toString(), differences, leftOutcome + "\n" + left,
					rightOutcome + "\n" + right);
		}
		this.transcript.add("  " + leftOutcome);
		this.transcript.count(leftCall.method().getFullMethodName(), leftOutcome.code());
		return leftOutcome;
	}

	private void get(String path, boolean severalAlarms, OperatorSide left, OperatorSide right) {
		this.transcript.step(path);
		String reference = left.get(path);
		String candidate = right.get(path);
		this.transcript.add("  " + reference);
		if (severalAlarms) {
			reference = reference.replaceAll("ALARM \\w+", "ALARM");
			candidate = candidate.replaceAll("ALARM \\w+", "ALARM");
		}
		if (!reference.equals(candidate)) {
			throw this.transcript.difference(path, List.of(), reference, candidate);
		}
	}

}
