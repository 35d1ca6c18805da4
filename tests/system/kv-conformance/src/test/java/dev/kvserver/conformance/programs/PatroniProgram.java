package dev.kvserver.conformance.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import dev.kvserver.testing.Patroni;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A synchronous pair of PostgreSQL servers, whose primary holds Patroni's leader key. */
final class PatroniProgram implements Program {

	private static final String DATABASE = "postgres";

	/** Patroni demotes a primary by restarting it. */
	private static final String START_TIME = "SELECT EXTRACT(EPOCH FROM pg_postmaster_start_time())::bigint";

	/** The primary, and then the standby. */
	private final List<Patroni> nodes;

	private long primarySince;

	private int rows;

	PatroniProgram(List<String> endpoints) {
		this.nodes = new ArrayList<>(List.of(new Patroni(endpoints), new Patroni(endpoints)));
	}

	@Override
	public void start() {
		this.nodes.forEach(Patroni::start);
		primary().awaitStandby();
		primary().execute(DATABASE, "CREATE TABLE orders (id int)");
		this.primarySince = primary().number(DATABASE, START_TIME);
	}

	@Override
	public void verifyService() {
		this.rows++;
		primary().execute(DATABASE, "INSERT INTO orders VALUES (" + this.rows + ")");
		assertThat(primary().number(DATABASE, "SELECT COUNT(*) FROM orders")).isEqualTo(this.rows);
		assertThat(primaries()).containsExactly(primary());
	}

	@Override
	public void verifyLeaseWasKept() {
		assertThat(primary().number(DATABASE, START_TIME)).as("the start of the primary").isEqualTo(this.primarySince);
	}

	@Override
	public void awaitOutage() {
		awaitPrimaries(0);
		assertThat(primary().number(DATABASE, START_TIME)).isGreaterThan(this.primarySince);
	}

	@Override
	public void awaitRecovery() {
		if (awaitPrimaries(1).contains(standby())) {
			Collections.reverse(this.nodes);
		}
		primary().awaitStandby();
	}

	@Override
	public void killHolder() {
		primary().crash();
		Collections.reverse(this.nodes);
	}

	@Override
	public void awaitExpiry() {
		primary().awaitPromotion();
		standby().start();
		primary().awaitStandby();
	}

	private List<Patroni> awaitPrimaries(int count) {
		return await(count + " primaries").pollInterval(Duration.ofMillis(500))
			.ignoreException(IllegalStateException.class)
			.until(this::primaries, (primaries) -> primaries.size() == count);
	}

	private List<Patroni> primaries() {
		return this.nodes.stream()
			.filter((node) -> node.number(DATABASE, "SELECT pg_is_in_recovery()::int") == 0)
			.toList();
	}

	private Patroni primary() {
		return this.nodes.get(0);
	}

	private Patroni standby() {
		return this.nodes.get(1);
	}

	@Override
	public String output() {
		return "Patroni's primary:\n" + primary().log() + "\nPatroni's standby:\n" + standby().log();
	}

	@Override
	public void close() {
		this.nodes.forEach(Patroni::close);
	}

}
