package dev.kvserver.server.internal.store.snapshot;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.api.internal.format.Build;

/**
 * The member that a snapshot belongs to. The database of etcd contains this data.
 *
 * @param id the member's id
 * @param name the member's name
 * @param peerUrls its peer URLs
 * @param clientUrls the advertised client URLs
 * @param version the version of its cluster, as {@code major.minor.patch}
 * @param build the build that writes the snapshot
 */
public record SnapshotMember(long id, String name, List<String> peerUrls, List<String> clientUrls, String version,
		Build build) {

	private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\..*");

	/** Since etcd 3.6, the database contains the version of its format. */
	private static final int STORAGE_VERSION_SINCE_MINOR = 6;

	/**
	 * Copies the lists.
	 */
	public SnapshotMember {
		peerUrls = List.copyOf(peerUrls);
		clientUrls = List.copyOf(clientUrls);
	}

	/**
	 * The version of the cluster, without a patch level.
	 * @return for example {@code 3.7.0}
	 */
	public String clusterVersion() {
		Matcher parts = VERSION.matcher(this.version);
		return parts.matches() ? parts.group(1) + "." + parts.group(2) + ".0" : this.version;
	}

	/**
	 * The version of the database's format.
	 * @return for example {@code 3.7.0}; empty before 3.6, which had none
	 */
	public String storageVersion() {
		Matcher parts = VERSION.matcher(this.version);
		boolean present = parts.matches() && (Integer.parseInt(parts.group(1)) > 3
				|| Integer.parseInt(parts.group(2)) >= STORAGE_VERSION_SINCE_MINOR);
		return present ? clusterVersion() : "";
	}

}
