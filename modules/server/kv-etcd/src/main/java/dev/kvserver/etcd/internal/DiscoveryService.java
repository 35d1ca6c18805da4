package dev.kvserver.etcd.internal;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the other members of a new cluster through the store of an existing cluster,
 * using the same keys as etcd. Each member registers there, and waits for the others.
 */
final class DiscoveryService {

	private static final Logger logger = LoggerFactory.getLogger(DiscoveryService.class);

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/** The client of the existing cluster. */
	private final KvClient client;

	/** The prefix of the keys of the new cluster. */
	private final String cluster;

	DiscoveryService(KvClient client, String cluster) {
		this.client = client;
		this.cluster = cluster;
	}

	/**
	 * Registers this member, and waits until the cluster is complete. Retries requests
	 * that fail because the service is not available.
	 * @param values the flags of the member, with a token and endpoints
	 * @return all members as in {@code --initial-cluster}
	 * @throws FlagException if the service has no valid size for the cluster, or the
	 * cluster is full
	 */
	static String join(FlagValues values) throws FlagException {
		List<String> urls = EtcdUrl.texts(values.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS));
		String name = values.text(EtcdFlag.NAME);
		String member = urls.stream().map((url) -> name + "=" + url).collect(Collectors.joining(","));
		try (GrpcKvStore store = store(values); KvClient client = KvClient.builder(store).build()) {
			String cluster = "/_etcd/registry/" + values.text(EtcdFlag.DISCOVERY_TOKEN);
			return new DiscoveryService(client, cluster).join(String.join(",", urls), member);
		}
	}

	private String join(String id, String member) throws FlagException {
		String prefix = this.cluster + "/members/";
		while (true) {
			try {
				int size = size();
				List<KvEntry> members = this.client.getAll(prefix)
					.stream()
					.sorted(Comparator.comparingLong(KvEntry::createRevision))
					.limit(size)
					.toList();
				boolean registered = members.stream().anyMatch((entry) -> entry.keyText().equals(prefix + id));
				if (registered && members.size() == size) {
					return members.stream().map(KvEntry::text).collect(Collectors.joining(","));
				}
				if (members.size() == size) {
					throw failure("cluster is full");
				}
				if (!registered) {
					this.client.put(prefix + id, member);
					continue;
				}
				logger.atInfo()
					.addKeyValue("clusterSize", size)
					.addKeyValue("found-peers", members.size())
					.log("waiting for peers from discovery service");
			}
			catch (KvTimeoutException | KvUnavailableException ex) {
				logger.atWarn().addKeyValue("error", ex.getMessage()).log("retry connecting to discovery service");
			}
			LockSupport.parkNanos(PAUSE_NANOS);
		}
	}

	private int size() throws FlagException {
		KvEntry entry = this.client.get(this.cluster + "/_config/size");
		if (entry == null) {
			throw failure("size key not found");
		}
		try {
			int size = Integer.parseInt(entry.text());
			if (size > 0) {
				return size;
			}
		}
		catch (NumberFormatException ex) {
			// Reported below, like a negative size.
		}
		throw failure("size key is bad");
	}

	private static FlagException failure(String reason) {
		return new FlagException("failed to join discovery cluster (discovery: " + reason + ")");
	}

	private static GrpcKvStore store(FlagValues values) throws FlagException {
		List<String> endpoints = values.texts(EtcdFlag.DISCOVERY_ENDPOINTS);
		GrpcKvStoreBuilder builder = GrpcKvStore.builder(endpoints)
			.connectTimeout(values.duration(EtcdFlag.DISCOVERY_DIAL_TIMEOUT))
			.requestTimeout(values.duration(EtcdFlag.DISCOVERY_REQUEST_TIMEOUT));
		ClientTlsFiles tls = tls(values);
		if (tls != null && endpoints.stream().noneMatch((endpoint) -> endpoint.matches("(?i)http://.*"))) {
			tls.applyTo(builder);
		}
		String user = values.text(EtcdFlag.DISCOVERY_USER);
		if (!user.isEmpty()) {
			String[] parts = user.split(":", 2);
			builder.user(parts[0], (parts.length > 1) ? parts[1] : values.text(EtcdFlag.DISCOVERY_PASSWORD));
		}
		return builder.build();
	}

	/** As in etcd, certificate files enable TLS even if the transport flag does not. */
	private static @Nullable ClientTlsFiles tls(FlagValues values) {
		String certificate = values.text(EtcdFlag.DISCOVERY_CERT);
		String authorities = values.text(EtcdFlag.DISCOVERY_CACERT);
		boolean anyServer = values.bool(EtcdFlag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY);
		if (certificate.isEmpty() && authorities.isEmpty() && !anyServer
				&& values.bool(EtcdFlag.DISCOVERY_INSECURE_TRANSPORT)) {
			return null;
		}
		return new ClientTlsFiles(authorities, certificate, values.text(EtcdFlag.DISCOVERY_KEY), anyServer);
	}

}
