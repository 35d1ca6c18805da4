package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import dev.kvserver.conformance.cluster.Replacement.Step;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.HungDisk;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.testing.Waiting;

import static dev.kvserver.testing.Waiting.await;

/** Faults of the members of a cluster. */
enum Fault {

	/** The largest minority with the leader is disconnected from the others. */
	PARTITION_OF_LEADER {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			network.separate(cluster.group(cluster.anyLeader(), cluster.majority() - 1, dice));
			meanwhile.run();
			network.heal();
		}

	},

	/** A follower is disconnected from the others. */
	PARTITION_OF_FOLLOWER {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			network.isolate(dice.pick(cluster.others(cluster.anyLeader())));
			meanwhile.run();
			network.heal();
		}

	},

	/**
	 * Messages from one member to another are lost, but not those in the other direction.
	 */
	ONE_WAY_PARTITION {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int leader = cluster.anyLeader();
			int follower = dice.pick(cluster.others(leader));
			boolean fromLeader = dice.chance(50);
			network.cut(fromLeader ? leader : follower, fromLeader ? follower : leader);
			meanwhile.run();
			network.heal();
		}

	},

	/** All messages that a member sends are lost, or all that it should receive. */
	ONE_WAY_ISOLATION {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			inOneDirection(cluster, dice, network::cut);
			meanwhile.run();
			network.heal();
		}

	},

	/** A member accepts no connections, or cannot open any. */
	REFUSED_CONNECTIONS {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			inOneDirection(cluster, dice, network::refuse);
			meanwhile.run();
			network.heal();
		}

	},

	/** Two members cannot reach each other, but both reach the others. */
	BRIDGE_PARTITION {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = dice.pick(cluster.all());
			int other = dice.pick(cluster.others(member));
			network.cut(member, other);
			network.cut(other, member);
			meanwhile.run();
			network.heal();
		}

	},

	/** All messages are delayed. A round trip takes up to 0.6 election timeouts. */
	SLOW_NETWORK {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			network.delay(Duration.ofMillis(dice.between(5, 150)));
			meanwhile.run();
			network.heal();
		}

	},

	/**
	 * Any number of members is killed at once. Those return first that a majority needs.
	 */
	KILL {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			List<Integer> killed = cluster.group(cluster.mostlyLeader(dice), 1 + dice.pick(cluster.all()), dice);
			killed.forEach((member) -> cluster.member(member).kill());
			int late = Math.min(killed.size(), cluster.majority() - 1);
			cluster.launch(killed.subList(late, killed.size()));
			meanwhile.run();
			cluster.launch(killed.subList(0, late));
		}

	},

	/** A member is stopped in an orderly way and started again. */
	RESTART {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = dice.pick(cluster.all());
			cluster.member(member).terminate();
			meanwhile.run();
			cluster.launch(List.of(member));
		}

	},

	/** A process is suspended for a while. */
	SUSPENSION {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = cluster.mostlyLeader(dice);
			cluster.member(member).suspend();
			meanwhile.run();
			cluster.member(member).resume();
		}

	},

	/** The wall clock of a member is changed by up to an hour. */
	CLOCK_JUMP {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = dice.pick(cluster.all());
			cluster.member(member).moveClock(Duration.ofMinutes(dice.between(-60, 60)));
			meanwhile.run();
		}

	},

	/** A member cannot write to its disk. */
	FULL_DISK {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = dice.pick(cluster.all());
			cluster.member(member).fillDisk(true);
			meanwhile.run();
			cluster.member(member).fillDisk(false);
		}

	},

	/** The syncs of a member hang, while more is written than its queues hold. */
	HUNG_DISK {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int member = cluster.mostlyLeader(dice);
			try (HungDisk disk = cluster.member(member).hangDisk()) {
				disk.awaitSync();
				for (int i = 0; i < MEGABYTES_DURING_HUNG_DISK; i++) {
					await("a large write").until(() -> cluster.write(dice.pick(cluster.others(member)), 1 << 20));
				}
				meanwhile.run();
			}
		}

	},

	/** A part of a data directory is deleted, emptied or put back from an older copy. */
	LOST_FILES {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			new FileLoss(cluster, network, dice).run(meanwhile);
		}

	},

	/** A member is removed, and a new one with its address is added. */
	REPLACEMENT {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			new Replacement(cluster, dice, dice.pick(cluster.all())).run(false);
		}

	},

	/** The same with a learner, which is promoted as soon as possible. */
	PROMOTION {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			new Replacement(cluster, dice, dice.pick(cluster.all())).run(true);
		}

	},

	/** Another member is killed during a step of a replacement, or right after it. */
	KILL_DURING_CHANGE {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int killed = cluster.mostlyLeader(dice);
			Step disturbed = dice.pick(List.of(Step.values()));
			boolean learner = disturbed == Step.PROMOTION || dice.chance(50);
			new Replacement(cluster, dice, dice.pick(cluster.others(killed))).run(learner, (step, change) -> {
				CompletableFuture<Void> changed = ProcessCluster.inBackground(change);
				if (step == disturbed) {
					if (dice.chance(50)) {
						changed.join();
					}
					else {
						Waiting.pause(Duration.ofMillis(dice.below(CHANGE_MILLIS)));
					}
					// One of two voters is not a majority.
					boolean hasMajority = cluster.all().size() > 3 || (step == Step.PROMOTION && changed.isDone());
					cluster.member(killed).kill();
					if (hasMajority) {
						meanwhile.run();
					}
					cluster.launch(List.of(killed));
				}
				changed.join();
			});
		}

	},

	/** The leader is asked to transfer the leadership, which may fail. */
	MOVE_OF_LEADER {

		@Override
		void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile) {
			int leader = cluster.anyLeader();
			int target = dice.pick(cluster.others(leader));
			cluster.succeeds(leader, (channel) -> ProcessCluster.maintenance(channel)
				.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(cluster.id(target)).build()));
			meanwhile.run();
		}

	};

	/**
	 * The faults that only concern the network. One can happen during any other fault.
	 */
	static final List<Fault> NETWORK_FAULTS = List.of(PARTITION_OF_LEADER, PARTITION_OF_FOLLOWER, ONE_WAY_PARTITION,
			ONE_WAY_ISOLATION, REFUSED_CONNECTIONS, BRIDGE_PARTITION, SLOW_NETWORK);

	/** The faults that take several times as long as the others. */
	static final List<Fault> LONG = List.of(HUNG_DISK, LOST_FILES, KILL_DURING_CHANGE);

	private static final int MEGABYTES_DURING_HUNG_DISK = 40;

	/** About as long as a change of the members takes. */
	private static final int CHANGE_MILLIS = 60;

	/**
	 * Runs the fault from the beginning to the end. Blocks.
	 * @param cluster the cluster
	 * @param network the network between its members
	 * @param dice the random choices
	 * @param meanwhile is run while the fault lasts, if a majority is connected and has
	 * intact data and working disks; it blocks
	 */
	abstract void run(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice, Runnable meanwhile);

	/** Disturbs all paths from a member, or all paths to it. */
	private static void inOneDirection(ProcessCluster<MemberProcess> cluster, Dice dice,
			BiConsumer<Integer, Integer> path) {
		int member = cluster.mostlyLeader(dice);
		boolean outgoing = dice.chance(50);
		cluster.others(member).forEach((other) -> path.accept(outgoing ? member : other, outgoing ? other : member));
	}

}
