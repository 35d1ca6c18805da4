package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.List;

import dev.kvserver.conformance.history.Dice;

/** Faults of the members of a cluster. */
enum Fault {

	/** The leader is disconnected from the others. */
	PARTITION_OF_LEADER {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			cluster.network().isolate(cluster.leader());
			pause.run();
			cluster.network().heal();
		}

	},

	/** A follower is disconnected from the others. */
	PARTITION_OF_FOLLOWER {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			cluster.network().isolate(other(cluster.leader(), dice));
			pause.run();
			cluster.network().heal();
		}

	},

	/**
	 * Messages from one member to another are lost, but not those in the other direction.
	 */
	ONE_WAY_PARTITION {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int leader = cluster.leader();
			int follower = other(leader, dice);
			boolean fromLeader = dice.chance(50);
			cluster.network().cut(fromLeader ? leader : follower, fromLeader ? follower : leader);
			pause.run();
			cluster.network().heal();
		}

	},

	/** Two members cannot reach each other, but both reach the third one. */
	BRIDGE_PARTITION {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int member = dice.below(ProcessCluster.MEMBERS);
			int other = other(member, dice);
			cluster.network().cut(member, other);
			cluster.network().cut(other, member);
			pause.run();
			cluster.network().heal();
		}

	},

	/** Messages between all members are delayed. */
	SLOW_NETWORK {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			cluster.network().delay(Duration.ofMillis(dice.between(5, 100)));
			pause.run();
			cluster.network().heal();
		}

	},

	/** One, two or all members are killed at once. */
	KILL {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int first = dice.below(ProcessCluster.MEMBERS);
			List<Integer> killed = ProcessCluster.all()
				.subList(0, 1 + dice.below(ProcessCluster.MEMBERS))
				.stream()
				.map((member) -> (first + member) % ProcessCluster.MEMBERS)
				.toList();
			killed.forEach((member) -> cluster.member(member).kill());
			cluster.start(killed);
		}

	},

	/** A member is stopped in an orderly way and started again. */
	RESTART {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int member = dice.below(ProcessCluster.MEMBERS);
			cluster.member(member).terminate();
			cluster.start(List.of(member));
		}

	},

	/** A process is suspended for a while. */
	SUSPENSION {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int leader = cluster.leader();
			int member = dice.chance(60) ? leader : other(leader, dice);
			cluster.member(member).suspend();
			pause.run();
			cluster.member(member).resume();
		}

	},

	/** The wall clock of a member is changed by up to an hour. */
	CLOCK_JUMP {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int member = dice.below(ProcessCluster.MEMBERS);
			cluster.member(member).moveClock(Duration.ofMinutes(dice.between(-60, 60)));
			pause.run();
		}

	},

	/** A member cannot write to its disk. */
	FULL_DISK {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int member = dice.below(ProcessCluster.MEMBERS);
			cluster.member(member).fillDisk(true);
			pause.run();
			cluster.member(member).fillDisk(false);
		}

	},

	/** A member is removed, and a new one with its address is added. */
	REPLACEMENT {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			new Replacement(cluster, dice).add(false);
		}

	},

	/** The same with a learner, which is promoted as soon as possible. */
	PROMOTION {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			Replacement replacement = new Replacement(cluster, dice);
			replacement.add(true);
			replacement.promote();
		}

	},

	/** The leader is asked to transfer the leadership, which may fail. */
	MOVE_OF_LEADER {

		@Override
		void run(ProcessCluster cluster, Dice dice, Runnable pause) {
			int leader = cluster.leader();
			cluster.moveLeader(leader, other(leader, dice));
			pause.run();
		}

	};

	/**
	 * The faults that only concern the network. One can happen during any other fault.
	 */
	static final List<Fault> OF_NETWORK = List.of(PARTITION_OF_LEADER, PARTITION_OF_FOLLOWER, ONE_WAY_PARTITION,
			BRIDGE_PARTITION, SLOW_NETWORK);

	/**
	 * Runs the fault from the beginning to the end. Blocks.
	 * @param cluster the cluster
	 * @param dice the random choices
	 * @param pause blocks for as long as the fault lasts
	 */
	abstract void run(ProcessCluster cluster, Dice dice, Runnable pause);

	static int other(int member, Dice dice) {
		return (member + 1 + dice.below(ProcessCluster.MEMBERS - 1)) % ProcessCluster.MEMBERS;
	}

}
