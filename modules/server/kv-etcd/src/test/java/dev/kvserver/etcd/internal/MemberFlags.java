package dev.kvserver.etcd.internal;

import java.nio.file.Path;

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

}
