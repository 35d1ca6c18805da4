package dev.kvserver.sample;

import java.util.List;
import java.util.Map;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.listener.KvListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;

/**
 * The flags in the store. etcd clients use the same data.
 */
@Component
class Flags {

	static final String PREFIX = "flags/";

	private static final Logger logger = LoggerFactory.getLogger(Flags.class);

	private final KvTemplate kv;

	private final KvValues<String> values;

	private final KvLocks locks;

	Flags(KvTemplate kv, KvLocks locks) {
		this.kv = kv;
		this.values = kv.values(PREFIX, String.class);
		this.locks = locks;
	}

	/** Returns all flags at the same revision, sorted by name. */
	List<Flag> list() {
		return this.values.list().map((flag) -> Flag.of(flag.entry())).toList();
	}

	/** Returns a flag, or {@code null} if it does not exist. */
	@Nullable Flag find(String name) {
		KvTypedEntry<String> flag = this.values.entry(name);
		return (flag != null) ? Flag.of(flag.entry()) : null;
	}

	/**
	 * Sets a flag.
	 * @return the revision of the change
	 */
	long set(String name, String value) {
		check(name, value);
		return this.values.put(name, value);
	}

	/**
	 * Sets several flags in one transaction. A lock ensures that only one instance does
	 * this at a time.
	 * @return whether the flags were set; {@code false} if the lock is not free
	 */
	boolean setAll(Map<String, @Nullable String> flags) {
		flags.forEach(this::check);
		try (KvOwnership lock = this.locks.tryAcquire("import")) {
			if (lock == null) {
				return false;
			}
			KvTxn.Branch puts = this.kv.txn().ifHeld(lock).then();
			flags.forEach((name, value) -> puts.put(this.values, name, String.valueOf(value)));
			return puts.commit().succeeded();
		}
	}

	/**
	 * Deletes a flag.
	 * @return whether it existed
	 */
	boolean delete(String name) {
		return this.values.delete(name);
	}

	private void check(String name, @Nullable String value) {
		if (name.isBlank()) {
			throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "a flag needs a name");
		}
		if (value == null) {
			throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "flag '" + name + "' needs a value");
		}
	}

	/** Logs each change of a flag, no matter which client made it. */
	@KvListener(prefix = PREFIX)
	void changed(KvEvent event) {
		logger.info("{} was {}", event.keyText(), event.isDelete() ? "deleted" : "set");
	}

}
