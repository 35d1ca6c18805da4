package dev.kvserver.server.internal.engine.membership;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces a new cluster once, and not at each start while the option is set: members that
 * were added since then would be lost. A file contains the ids of the members without
 * which the cluster was forced. It is deleted at the first start without the option.
 */
public final class ForcedCluster {

	private static final Logger logger = LoggerFactory.getLogger(ForcedCluster.class);

	private static final Disk DISK = new FileDisk();

	private final Path file;

	/** Takes a file in the data directory, which may not exist. */
	public ForcedCluster(Path file) {
		this.file = file;
	}

	/** Abandons the other members, unless that was completed at an earlier start. */
	public void force(Membership members) {
		Set<Long> others = members.others();
		if (Files.exists(this.file)) {
			Set<Long> before = read();
			others.removeIf((id) -> !before.contains(id) || members.member(id) == null);
			if (others.isEmpty()) {
				logger.warn("A new cluster was already forced. Remove the option, which is ignored from now on");
				return;
			}
		}
		else {
			write(others);
		}
		members.abandon(others);
	}

	public void forget() {
		DISK.delete(this.file);
	}

	private Set<Long> read() {
		try {
			return Files.readAllLines(this.file)
				.stream()
				.map((id) -> Long.parseUnsignedLong(id, 16))
				.collect(Collectors.toCollection(TreeSet::new));
		}
		catch (IOException | NumberFormatException ex) {
			throw new StorageException("reading " + this.file + " failed: " + ex.getMessage(), ex);
		}
	}

	private void write(Set<Long> ids) {
		String content = ids.stream().map(Long::toHexString).collect(Collectors.joining("\n"));
		DISK.replace(this.file, ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII)));
	}

}
