package dev.kvserver.spring.boot.internal.ratelimit;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.SavedText;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the name of a bucket with a secret, which gives its id and its slot. Without
 * {@code kv.rate-limit.secret}, the secret is derived from the encryption secret. A
 * bucket may then also lie where a previous encryption secret has put it, or where it was
 * stored without any secret. Derived secrets have their own slots, so that one query
 * shows when the last such bucket has gone. Thread-safe.
 */
final class BucketPlaces {

	private static final String DERIVED = "keyed/";

	private final String prefix;

	private final int slots;

	private final @Nullable String configured;

	private final ValueEncryption encryption;

	private final StoreReader reader;

	private final Throttle queries = new Throttle(Duration.ofMinutes(1));

	/** Racing threads derive the same secrets. A lock could park an event loop. */
	private volatile @Nullable List<String> derived;

	private volatile boolean mayHavePlainSlots = true;

	BucketPlaces(KvRateLimitProperties properties, ValueEncryption encryption, StoreReader reader) {
		this.prefix = properties.getPrefix();
		this.slots = properties.getSlots();
		String secret = properties.getSecret();
		this.configured = (secret != null) ? SavedText.withoutMark(secret).strip() : null;
		this.encryption = encryption;
		this.reader = reader;
	}

	private List<String> derived() {
		List<String> secrets = this.derived;
		if (secrets == null) {
			secrets = derive();
			this.derived = secrets;
		}
		return secrets;
	}

	private List<String> derive() {
		try {
			return this.encryption.rateLimitSecrets();
		}
		catch (InvalidPropertiesException | IllegalStateException ex) {
			String cause = (ex instanceof InvalidPropertiesException invalid) ? invalid.problem() : ex.getMessage();
			throw new InvalidPropertiesException(
					"Rate limits need a secret, or readers of the store could test guessed names, such as API keys. "
							+ "None can be derived: " + cause,
					"Give all instances the same 'kv.encryption.secret' or 'kv.rate-limit.secret'. If the names "
							+ "are not confidential, set 'kv.rate-limit.secret' to an empty value.");
		}
	}

	/**
	 * Returns the place of a bucket.
	 * @throws InvalidPropertiesException if there is no secret
	 */
	Place current(String name) {
		return (this.configured == null) ? place(DERIVED, derived().get(0), name) : place("", this.configured, name);
	}

	/** Returns the other places that the bucket may have, the latest first. */
	List<Place> earlier(String name) {
		if (this.configured != null) {
			return List.of();
		}
		List<Place> places = new ArrayList<>();
		derived().stream().skip(1).forEach((secret) -> places.add(place(DERIVED, secret, name)));
		if (this.mayHavePlainSlots) {
			places.add(place("", "", name));
			countPlainSlots();
		}
		return places;
	}

	private void countPlainSlots() {
		if (this.queries.tryAcquire()) {
			// The colon follows the digits.
			RangeRequest numbers = RangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(this.prefix + "0"))
				.setRangeEnd(ByteString.copyFromUtf8(this.prefix + ":"))
				.setCountOnly(true)
				.build();
			Futures.onDone(Futures.detached(() -> this.reader.rangeAsync(numbers)),
					(found, failure) -> this.mayHavePlainSlots = found == null || found.getCount() > 0);
		}
	}

	private Place place(String folder, String secret, String name) {
		byte[] text = (secret + '\0' + name).getBytes(StandardCharsets.UTF_8);
		ByteString id = ByteString.copyFrom(Hashing.sha256().hashBytes(text).asBytes(), 0, Slot.ID_BYTES);
		int slot = Math.floorMod(id.asReadOnlyByteBuffer().getLong(), this.slots);
		return new Place(ByteString.copyFromUtf8(this.prefix + folder + slot), id);
	}

	/** The key of a slot, and the id of a bucket in it. */
	record Place(ByteString key, ByteString id) {
	}

}
