package dev.kvserver.conformance.coordination;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;

/**
 * A process that acquires a lock repeatedly, and increments a number in a file while it
 * holds the lock. Arguments: the endpoint of the server, the file, and the maximum number
 * of writes before the lock is released. When a lock is lost, the process writes its id
 * to another file. It exits at the end of its input, which the test closes.
 */
final class HolderMain {

	static final String NAME = "counter";

	private HolderMain() {
	}

	public static void main(String[] args) throws Exception {
		Thread end = new Thread(HolderMain::awaitEnd);
		end.setDaemon(true);
		end.start();
		FencedFile file = new FencedFile(Path.of(args[1]));
		long self = ProcessHandle.current().pid();
		int writes = Integer.parseInt(args[2]);
		GrpcKvStore store = GrpcKvStore.builder(List.of(args[0])).build();
		KvLocks locks = new KvLocks(KvClient.builder(store).build(), "", Duration.ofSeconds(2));
		while (end.isAlive()) {
			try (KvOwnership hold = locks.acquire(NAME)) {
				for (int i = 0; i < writes && hold.isHeld(); i++) {
					long number = file.last().number();
					file.write(new FencedFile.Line(hold.token(), number + 1, self));
				}
				if (!hold.isHeld()) {
					file.noteLoss(self);
				}
			}
		}
	}

	private static void awaitEnd() {
		try {
			while (System.in.read() >= 0) {
				// The test does not write to the input.
			}
			Runtime.getRuntime().halt(0);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
