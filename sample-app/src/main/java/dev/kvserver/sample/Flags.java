package dev.kvserver.sample;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvEvent;
import dev.kvserver.client.KvHold;
import dev.kvserver.client.KvLocks;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.autoconfigure.config.KvConfig;
import dev.kvserver.spring.boot.listener.KvListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;

/**
 * The flags in the store. Clients of port 2379 use the same data.
 */
@Component
class Flags {

	static final String PREFIX = "flags/";

	private static final Logger logger = LoggerFactory.getLogger(Flags.class);

	private final KvClient client;

	private final KvLocks locks;

	private final KvConfig<SampleProperties> properties;

	Flags(KvClient client, KvLocks locks, KvConfig<SampleProperties> properties) {
		this.client = client;
		this.locks = locks;
		this.properties = properties;
		properties.onChange((next) -> logger.info("Flags are {}", next.readOnly() ? "read-only" : "writable"));
	}

	/** Returns all flags at the same revision, sorted by name. */
	CompletableFuture<List<Flag>> list() {
		return this.client.getAllAsync(PREFIX).thenApply((entries) -> entries.stream().map(Flag::of).toList());
	}

	/** Returns a flag, or {@code null} if it does not exist. */
	CompletableFuture<@Nullable Flag> find(String name) {
		return this.client.getAsync(PREFIX + name).thenApply((entry) -> (entry != null) ? Flag.of(entry) : null);
	}

	/**
	 * Sets a flag.
	 * @return the revision of the change
	 */
	long set(String name, String value) {
		check(name, value);
		return this.client.put(PREFIX + name, value);
	}

	/**
	 * Sets several flags in one transaction. A lock ensures that only one instance does
	 * this at a time.
	 * @return whether the flags were set; {@code false} if the lock is not free
	 */
	boolean setAll(Map<String, @Nullable String> flags) {
		flags.forEach(this::check);
		try (KvHold lock = this.locks.tryAcquire("import")) {
			if (lock == null) {
				return false;
			}
			TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(lock.condition());
			flags.forEach((name, value) -> txn.addSuccess(put(PREFIX + name, String.valueOf(value))));
			return this.client.txn(txn.build()).getSucceeded();
		}
	}

	private static RequestOp put(String key, String value) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(key))
				.setValue(ByteString.copyFromUtf8(value)))
			.build();
	}

	/**
	 * Deletes a flag.
	 * @return whether it existed
	 */
	boolean delete(String name) {
		checkWritable();
		return this.client.delete(PREFIX + name);
	}

	private void check(String name, @Nullable String value) {
		checkWritable();
		if (name.isBlank()) {
			throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "a flag needs a name");
		}
		if (value == null) {
			throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "flag '" + name + "' needs a value");
		}
	}

	private void checkWritable() {
		if (this.properties.get().readOnly()) {
			throw new ResponseStatusException(HttpStatus.FORBIDDEN, "flags are read-only");
		}
	}

	/** Logs the changes of all clients. */
	@KvListener(prefix = PREFIX)
	void changed(KvEvent event) {
		logger.info("{} was {}", event.keyText(), event.isDelete() ? "deleted" : "set");
	}

}
