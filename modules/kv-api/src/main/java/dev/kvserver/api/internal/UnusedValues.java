package dev.kvserver.api.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * The values in the events of puts that a watcher does not use. Our server leaves them
 * out, and sends the key, the revisions, the version and the lease as usual. The request
 * says so in the same field as {@link SpaceFields}. etcd ignores it, so a watcher must
 * also work if it gets whole events.
 */
public enum UnusedValues {

	/** The events are whole. */
	NONE(0),

	/** The previous values of puts. Deletions have theirs, if the watch asks for them. */
	OVERWRITTEN(1),

	/** The same, and the new values of all keys except the one that begins the range. */
	AFTER_FIRST_KEY(2),

	/**
	 * The previous and the new values of all puts. The client then reads initial values
	 * as keys only, which have no lease.
	 */
	ALL(3);

	/** Shared by all requests, since unknown fields take much memory. */
	private static final Map<UnusedValues, UnknownFieldSet> FIELDS = Arrays.stream(values())
		.collect(Collectors.toUnmodifiableMap(Function.identity(),
				(unused) -> SpaceFields.fields(UnknownFieldSet.Field.newBuilder().addVarint(unused.number))));

	/** The value of the field, which must never change. */
	private final long number;

	UnusedValues(long number) {
		this.number = number;
	}

	/** Returns what a request says. A number of a later release counts as none. */
	public static UnusedValues of(WatchCreateRequest request) {
		List<Long> numbers = request.getUnknownFields().getField(SpaceFields.NUMBER).getVarintList();
		for (UnusedValues unused : values()) {
			if (numbers.contains(unused.number)) {
				return unused;
			}
		}
		return NONE;
	}

	/** Says this in a request that has no unknown fields. */
	public WatchCreateRequest.Builder addTo(WatchCreateRequest.Builder request) {
		return (this != NONE) ? request.setUnknownFields(FIELDS.get(this)) : request;
	}

}
