package dev.kvserver.spring.boot.data;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;
import org.springframework.integration.metadata.ListenableMetadataStore;
import org.springframework.integration.metadata.MetadataStoreListener;
import org.springframework.util.Assert;

/**
 * Spring Integration's metadata, shared by all instances. Each entry is one key with
 * text. Thread-safe. Methods block, and fail with a {@link dev.kvserver.api.KvException}.
 */
public class KvMetadataStore implements ListenableMetadataStore, AutoCloseable {

	private static final Log logger = LogFactory.getLog(KvMetadataStore.class);

	private final KvClient client;

	private final String prefix;

	private final @Nullable Duration timeToLive;

	private final Map<MetadataStoreListener, KvWatch> watches = new ConcurrentHashMap<>();

	/**
	 * Creates a store without sending a request.
	 * @param client the client
	 * @param prefix the prefix of the keys, such as {@code metadata/}
	 * @param timeToLive how long after its last write an entry expires, above 0;
	 * {@code null} for never
	 */
	public KvMetadataStore(KvClient client, String prefix, @Nullable Duration timeToLive) {
		Assert.isTrue(timeToLive == null || timeToLive.compareTo(Duration.ZERO) > 0, "'timeToLive' must be above 0");
		this.client = client;
		this.prefix = prefix;
		this.timeToLive = timeToLive;
	}

	@Override
	public @Nullable String get(String key) {
		return values().get(key);
	}

	@Override
	public void put(String key, String value) {
		if (this.timeToLive != null) {
			values().put(key, value, this.timeToLive);
		}
		else {
			values().put(key, value);
		}
	}

	@Override
	public @Nullable String putIfAbsent(String key, String value) {
		return KvStm.<@Nullable String>atomically(this.client, (stm) -> {
			String present = stm.get(values(), key);
			if (present == null) {
				put(stm, key, value);
			}
			return present;
		});
	}

	@Override
	public boolean replace(String key, String oldValue, String newValue) {
		return KvStm.atomically(this.client, (stm) -> {
			boolean matches = oldValue.equals(stm.get(values(), key));
			if (matches) {
				put(stm, key, newValue);
			}
			return matches;
		});
	}

	/** Not a field, since the bean also exists in applications that never use it. */
	private KvValues<String> values() {
		ClientInternals.of(this.client).features().use("Spring Integration's metadata");
		return KvValues.of(this.client, this.prefix, KvCodec.text());
	}

	private void put(KvStm stm, String key, String value) {
		if (this.timeToLive != null) {
			stm.put(values(), key, value, this.timeToLive);
		}
		else {
			stm.put(values(), key, value);
		}
	}

	@Override
	public @Nullable String remove(String key) {
		return KvStm.<@Nullable String>atomically(this.client, (stm) -> {
			String present = stm.get(values(), key);
			if (present != null) {
				stm.delete(values(), key);
			}
			return present;
		});
	}

	/**
	 * Adds a listener for the changes that any instance makes after this call. An expired
	 * entry is reported as removed. If the listener has missed changes that the server
	 * has compacted, it is told about all existing entries again, but about no removals.
	 * @param listener called in the order of the changes, on one of the client's listener
	 * threads; it may block, and its exceptions are logged
	 */
	@Override
	public void addListener(MetadataStoreListener listener) {
		// Any read returns the current revision.
		long revision = KvTxn.begin(this.client).then().get(values(), "-").commit().revision();
		KvWatchRequest request = KvWatchRequest.prefix(this.prefix).previousValues().fromRevision(revision + 1);
		this.watches.computeIfAbsent(listener,
				(any) -> ClientInternals.of(this.client)
					.watcher()
					.watch(request, UnusedValues.OVERWRITTEN, new Changes(listener)));
	}

	@Override
	public void removeListener(MetadataStoreListener listener) {
		KvWatch watch = this.watches.remove(listener);
		if (watch != null) {
			watch.close();
		}
	}

	/** Removes all listeners. */
	@Override
	public void close() {
		this.watches.keySet().forEach(this::removeListener);
	}

	private final class Changes implements KvWatchListener {

		private final MetadataStoreListener listener;

		Changes(MetadataStoreListener listener) {
			this.listener = listener;
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			for (KvEvent event : events) {
				try {
					deliver(event);
				}
				catch (RuntimeException ex) {
					logger.error("A listener of the metadata store has failed with " + Text.quote(event.key()), ex);
				}
			}
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		/** The previous value is missing if it was compacted. */
		private void deliver(KvEvent event) {
			String key = event.keyText().substring(KvMetadataStore.this.prefix.length());
			KvEntry previous = event.previous();
			if (event.isDelete()) {
				this.listener.onRemove(key, (previous != null) ? previous.text() : "");
			}
			else if (event.entry().version() == 1) {
				this.listener.onAdd(key, event.entry().text());
			}
			else {
				this.listener.onUpdate(key, event.entry().text());
			}
		}

		@Override
		public void onFailed(RuntimeException cause) {
			logger.error("A listener of the metadata store has ended, since the server has rejected its watch", cause);
		}

	}

}
