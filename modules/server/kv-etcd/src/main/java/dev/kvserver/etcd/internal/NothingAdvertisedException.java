package dev.kvserver.etcd.internal;

import dev.kvserver.server.internal.shared.flags.FlagException;

/** Thrown if the advertised client URLs are missing, which etcd logs twice. */
final class NothingAdvertisedException extends FlagException {

	private static final long serialVersionUID = 1L;

	NothingAdvertisedException(String message) {
		super(message);
	}

}
