package dev.kvserver.spring.boot.internal.config;

import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

/**
 * Fails the start of an application whose secrets cannot read its encrypted values, so
 * that a rollout with a wrong secret ends at the first instance. Thread-safe.
 * <p>
 * The check values are the first values of each encrypted view and listener. A key of its
 * own would need a permission, a write, and a name that no other application has. It
 * would also pass when a previous secret is removed before any value was rewritten, and
 * fail when the values are long gone.
 * <p>
 * Sessions and caches are not checked, since ending them is the purpose of replacing a
 * leaked secret. A store that does not answer stops nothing either: each later read of an
 * unreadable value fails by itself.
 */
public final class SecretCheck implements SmartLifecycle {

	private static final int VALUES_MAX = 8;

	private static final String REMEDY = "Set 'kv.encryption.secret' to the secret that they were written with, or add "
			+ "that one to 'kv.encryption.previous-secrets'. It may be an earlier 'kv.cluster.secret', or the content "
			+ "of the file 'encryption-secret' in the data directory of the first server. If the secret is lost, so "
			+ "are the values: start with 'kv.encryption.check-at-start=false', and delete them or put them again.";

	private static final Log logger = LogFactory.getLog(SecretCheck.class);

	private final ObjectProvider<KvClient> clients;

	/** Turned off when the store does not answer, so that the start only waits once. */
	private volatile boolean enabled;

	private volatile boolean running;

	public SecretCheck(ObjectProvider<KvClient> clients, boolean enabled) {
		this.clients = clients;
		this.enabled = enabled;
	}

	@Override
	public void start() {
		for (KvClient each : this.clients) {
			ClientContext client = ClientContext.of(each.store());
			for (ByteString prefix : client.encryption().prefixes()) {
				check(client, Keys.prefixStart(prefix), Keys.prefixEnd(prefix));
			}
		}
		this.running = true;
	}

	/**
	 * Checks the first values of a range. Blocks for at most one request timeout.
	 * @param client the client with the secrets
	 * @param key the first key
	 * @param rangeEnd the exclusive end; empty for a single key
	 * @throws InvalidPropertiesException if at least half of those that are encrypted
	 * cannot be read. Fewer can be the work of one instance with a wrong secret, which
	 * must not keep the others from starting
	 */
	public void check(ClientContext client, ByteString key, ByteString rangeEnd) {
		if (!this.enabled) {
			return;
		}
		List<KvEntry> values = firstValues(client, key, rangeEnd);
		List<KvEntry> unreadable = values.stream()
			.filter((entry) -> client.encryption().decrypt(entry) == null)
			.toList();
		if (!unreadable.isEmpty() && unreadable.size() * 2 >= values.size()) {
			throw new InvalidPropertiesException("The secrets of this application cannot read its encrypted values, "
					+ "such as '" + TextFormat.escapeBytes(unreadable.get(0).key()) + "'.", REMEDY);
		}
	}

	private List<KvEntry> firstValues(ClientContext client, ByteString key, ByteString rangeEnd) {
		RangeRequest request = RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd).setLimit(VALUES_MAX).build();
		// The client's own timeout only begins when its cluster has a majority.
		RequestTimeout timeout = new RequestTimeout(client.requestTimeout(), false);
		try {
			return Futures.await(timeout.withTimeout(client.background().store().range(request)))
				.getKvsList()
				.stream()
				.map(KvEntry::of)
				.filter((entry) -> ValueEncryption.isEncrypted(entry) && !client.expiring().isExpired(entry))
				.toList();
		}
		catch (KvException ex) {
			if (CallFailures.isUnavailable(ex)) {
				this.enabled = false;
			}
			logger.info("The secret was not checked against the values at '" + TextFormat.escapeBytes(key) + "': "
					+ ex.getMessage());
			return List.of();
		}
	}

	@Override
	public void stop() {
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** After the embedded server listens, and before requests and jobs are taken. */
	@Override
	public int getPhase() {
		return 0;
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

}
