package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.testing.Waiting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member loses a part of its data directory when that does most harm. A bare majority
 * acknowledges writes and is killed. One of these members loses files, and is started
 * beside those that have missed the writes. If it votes, the writes are lost, which the
 * history shows. It may refuse to start. In the end, it is replaced.
 */
final class FileLoss {

	private static final Logger LOGGER = LoggerFactory.getLogger(FileLoss.class);

	/** Enough for an election that must not succeed, and for a write after it. */
	private static final Duration TEMPTATION = Duration.ofSeconds(2);

	private final ProcessCluster<MemberProcess> cluster;

	private final PeerNetwork network;

	private final Dice dice;

	private final int damaged;

	private final MemberProcess process;

	private final Path data;

	private final Path older;

	FileLoss(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice) {
		this.network = network;
		this.cluster = cluster;
		this.dice = dice;
		this.damaged = dice.pick(cluster.all());
		this.process = cluster.member(this.damaged);
		this.data = this.process.dataDirectory();
		this.older = this.data.resolveSibling("older");
	}

	/** See {@link Fault#run}. */
	void run(Runnable meanwhile) {
		Damage damage = this.dice.pick(List.of(Damage.values()));
		if (damage == Damage.OLDER) {
			this.process.kill();
			copy(this.data, this.older);
			this.cluster.start(List.of(this.damaged));
		}
		List<Integer> witnesses = this.cluster.group(this.damaged, this.cluster.majority(), this.dice);
		this.network.separate(witnesses);
		meanwhile.run();
		witnesses.forEach((member) -> this.cluster.member(member).kill());
		this.network.heal();
		damage(damage);
		if (tryStart()) {
			Waiting.pause(TEMPTATION);
		}
		this.cluster.launch(witnesses.subList(1, witnesses.size()));
		meanwhile.run();
		this.process.kill();
		new Replacement(this.cluster, this.dice, this.damaged).run(false);
	}

	/** Returns whether the damaged member listens. */
	private boolean tryStart() {
		try {
			this.cluster.launch(this.damaged);
			return true;
		}
		catch (AssertionError ex) {
			return false;
		}
	}

	private void damage(Damage damage) {
		// The store counts as one part, since it would be chosen mostly otherwise.
		Path part = this.dice.pick(tree((damage == Damage.OLDER) ? this.older : this.data).stream()
			.filter((found) -> !found.toString().isEmpty() && found.getNameCount() <= 2)
			.filter((found) -> !found.endsWith("LOCK") && (found.getNameCount() == 1 || !found.startsWith("db")))
			.toList());
		LOGGER.info("{} of {} is {}", part, this.process.name(), damage);
		delete(this.data.resolve(part), damage == Damage.EMPTIED);
		if (damage == Damage.OLDER) {
			copy(this.older.resolve(part), this.data.resolve(part));
			delete(this.older, false);
		}
	}

	/** Emptying leaves a file without bytes, or a directory without files. */
	private static void delete(Path root, boolean onlyContent) {
		List<Path> tree = tree(root);
		try {
			if (onlyContent && Files.isRegularFile(root)) {
				Files.write(root, new byte[0]);
				return;
			}
			for (int i = tree.size() - 1; i >= 0; i--) {
				Path path = root.resolve(tree.get(i));
				if (!onlyContent || !Files.isDirectory(path)) {
					Files.delete(path);
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static void copy(Path from, Path to) {
		try {
			Files.createDirectories(to.resolveSibling(""));
			for (Path path : tree(from)) {
				Files.copy(from.resolve(path), to.resolve(path));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Returns the relative paths of the root and all below it, parents first. */
	private static List<Path> tree(Path root) {
		try (Stream<Path> paths = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
			return paths.map(root::relativize).sorted().toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** What happens to a file or directory. */
	private enum Damage {

		DELETED, EMPTIED, OLDER

	}

}
