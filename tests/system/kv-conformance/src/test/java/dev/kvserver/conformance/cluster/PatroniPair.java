package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Patroni;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;

/**
 * A synchronous pair of PostgreSQL servers, which Patroni manages with a real etcd. The
 * URL of the database names both servers.
 */
final class PatroniPair implements AutoCloseable {

	/** Longer than the timeouts of a statement and of a connection. */
	private static final Duration ABSENCE = Duration.ofSeconds(6);

	private final EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference());

	private final List<String> endpoints = List.of("127.0.0.1:" + this.etcd.port());

	/** The primary, and then the standby. */
	private final List<Patroni> nodes = new ArrayList<>(
			List.of(new Patroni(this.endpoints), new Patroni(this.endpoints)));

	private final String network = Ports.reserveNetwork();

	/** Prepares a process of the command without starting it. */
	CommandProcess newInstance(int instance) {
		String url = "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/shop?targetServerType=primary"
			.formatted(primary().port(), standby().port());
		return ProxiedPostgres.withQuotaOfEtcd(this.network + (instance + 1), ProxiedPostgres.flags(url));
	}

	void startDatabase() {
		this.nodes.forEach(Patroni::start);
		primary().awaitStandby();
		primary().execute("postgres", "CREATE DATABASE shop",
				"ALTER ROLE " + DatabaseServer.USER + " IN DATABASE shop SET statement_timeout = '2s'");
	}

	private Patroni primary() {
		return this.nodes.get(0);
	}

	private Patroni standby() {
		return this.nodes.get(1);
	}

	/** Blocks until the pair is complete again. */
	void suffer(Event event) {
		switch (event) {
			case SWITCHOVER -> {
				standby().takeOver();
				Collections.reverse(this.nodes);
			}
			case FAILOVER -> {
				primary().crash();
				standby().awaitPromotion();
				Collections.reverse(this.nodes);
				standby().start();
			}
			case ABSENT_STANDBY -> {
				standby().crash();
				Waiting.pause(ABSENCE);
				standby().start();
			}
		}
		primary().awaitStandby();
	}

	String output() {
		return "\nThe primary:\n" + primary().log() + "\nThe standby:\n" + standby().log();
	}

	@Override
	public void close() {

		this.nodes.forEach(Patroni::close);
		this.etcd.close();
	}

	/** What can happen to the pair. */
	enum Event {

		/** The administrator lets the servers change their roles. */
		SWITCHOVER,

		/** The primary dies with its Patroni, and returns as the standby. */
		FAILOVER,

		/** The standby dies and returns, while commits wait for it. */
		ABSENT_STANDBY

	}

}
