package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.internal.shared.flags.FlagException;

/** The flags of members that run in this JVM. */
final class MemberFlags {

	private MemberFlags() {
	}

	static FlagValues of(Path directory, String name, int peerPort) throws FlagException {
		FlagValues flags = new FlagValues();
		flags.set(EtcdFlag.NAME, name);
		flags.set(EtcdFlag.DATA_DIR, directory.resolve(name).toString());
		flags.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "http://127.0.0.1:" + peerPort);
		flags.set(EtcdFlag.LISTEN_PEER_URLS, "http://127.0.0.1:" + peerPort);
		flags.set(EtcdFlag.LISTEN_CLIENT_URLS, "http://127.0.0.1:0");
		flags.set(EtcdFlag.LOG_OUTPUTS, directory.resolve("log").toString());
		LogOutputs.configure(flags);
		return flags;
	}

	/**
	 * Operating systems assign no ports of this range, so it is still free when its
	 * member starts.
	 */
	static int freePort() throws IOException {
		while (true) {
			int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
			try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
				return free.getLocalPort();
			}
			catch (BindException ex) {
				// Another program uses it.
			}
		}
	}

}
