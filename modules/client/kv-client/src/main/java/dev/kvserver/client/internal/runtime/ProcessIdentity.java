package dev.kvserver.client.internal.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Names this process for operators. */
public final class ProcessIdentity {

	/** The host and the process id, such as {@code shop-0:17}. */
	public static final String NAME = host() + ":" + ProcessHandle.current().pid();

	private ProcessIdentity() {
	}

	private static String host() {
		try {
			return InetAddress.getLocalHost().getHostName();
		}
		catch (UnknownHostException ex) {
			return "localhost";
		}
	}

}
