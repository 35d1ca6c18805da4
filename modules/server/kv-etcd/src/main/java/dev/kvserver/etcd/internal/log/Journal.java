package dev.kvserver.etcd.internal.log;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.etcd.internal.systemd.UnixDatagrams;
import dev.kvserver.server.internal.shared.flags.FlagException;

/**
 * Writes to the journal of systemd, in its native format: lines of {@code NAME=value}, or
 * a name, the length of its value and the value. If that fails, writes to the standard
 * error.
 */
final class Journal implements LogOutput {

	private static final String SOCKET = "/run/systemd/journal/socket";

	private final UnixDatagrams datagrams;

	private final LogOutput fallback = ProcessLog.stream(FileDescriptor.err);

	private Journal(UnixDatagrams datagrams) {
		this.datagrams = datagrams;
	}

	/**
	 * Opens the journal.
	 * @throws FlagException if it does not exist
	 */
	static Journal open() throws FlagException {
		try {
			if (Files.exists(Path.of(SOCKET))) {
				return new Journal(new UnixDatagrams(SOCKET));
			}
		}
		catch (IOException ex) {
			throw new FlagException("can't find journal (" + ex.getMessage() + ")");
		}
		throw new FlagException(
				"can't find journal (dial unixgram " + SOCKET + ": connect: no such file or directory)");
	}

	@Override
	public void write(LogLevel level, byte[] line) throws IOException {
		try {
			this.datagrams.send(entry(level, line));
		}
		catch (IOException ex) {
			this.fallback.write(level, line);
		}
	}

	/** Converts a line of the log to an entry. */
	static byte[] entry(LogLevel level, byte[] line) {
		ByteArrayOutputStream entry = new ByteArrayOutputStream(line.length + 64);
		entry.writeBytes(("PRIORITY=" + priority(level) + "\nSYSLOG_IDENTIFIER=etcd\nMESSAGE\n")
			.getBytes(StandardCharsets.US_ASCII));
		entry.writeBytes(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(line.length).array());
		entry.writeBytes(line);
		entry.write('\n');
		return entry.toByteArray();
	}

	/** The priorities of syslog. */
	private static int priority(LogLevel level) {
		return switch (level) {
			case DEBUG -> 7;
			case INFO -> 6;
			case WARN -> 4;
			case ERROR -> 3;
			case DPANIC, PANIC, FATAL -> 2;
		};
	}

}
