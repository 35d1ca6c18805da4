package dev.kvserver.conformance.differential;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Lets a store that skips revisions look like the reference, by mapping the revisions in
 * all messages by their order. The revision after a skip has no changes, so it stands for
 * the same state as the one before the skip:
 *
 * <pre>
 *   reference    1   2   3        3   4
 *   candidate   50  51  52  . .  90  91
 * </pre>
 */
final class RevisionMapping implements ClientInterceptor {

	private final List<Start> starts = new CopyOnWriteArrayList<>();

	private final LongSupplier compactRevision;

	/** Takes the revision at which the reference is compacted. */
	RevisionMapping(LongSupplier compactRevision) {
		this.compactRevision = compactRevision;
	}

	/** Notes the revisions of both sides after a start of the candidate. */
	void skipped(long reference, long candidate) {
		assertThat(candidate).as("the revision after a start").isGreaterThan(latest(reference) + 1);
		this.starts.add(new Start(reference, candidate));
	}

	/** Returns the candidate's revision that has the changes of one of the reference. */
	private long earliest(long reference) {
		return (reference == 1) ? this.starts.getFirst().candidate() : latest(reference - 1) + 1;
	}

	/** Returns the candidate's last revision with the state of one of the reference. */
	private long latest(long reference) {
		return this.starts.reversed()
			.stream()
			.filter((start) -> start.reference() <= reference)
			.mapToLong((start) -> start.candidate() + reference - start.reference())
			.findFirst()
			.orElse(reference);
	}

	private long toCandidate(FieldDescriptor field, long reference) {
		return switch (field.getFullName()) {
			case "etcdserverpb.WatchCreateRequest.start_revision" -> startOfWatch(reference);
			case "etcdserverpb.RangeRequest.revision" -> latest(reference);
			case "etcdserverpb.CompactionRequest.revision" ->
				(reference % 2 == 0) ? earliest(reference) : subtracted(reference);
			default -> earliest(reference);
		};
	}

	/**
	 * A client resumes after the last revision that it has received. If a skip lies
	 * between that and the compacted revision, only the latter is still available.
	 */
	private long startOfWatch(long reference) {
		if (reference == 1) {
			return 1;
		}
		return (reference == this.compactRevision.getAsLong()) ? earliest(reference) : earliest(reference - 1) + 1;
	}

	/**
	 * Returns what a script sends that subtracts from the latest revision, and for which
	 * each skip is one step.
	 */
	private long subtracted(long reference) {
		Start last = this.starts.getLast();
		long skips = this.starts.stream().skip(1).filter((start) -> start.reference() >= reference).count();
		long revision = last.candidate() + reference - last.reference() - skips;
		// After a quick restart, the gap can be too small for that.
		return (skips > 0 && revision <= endBefore(last)) ? earliest(reference) : revision;
	}

	/** Returns the candidate's last revision before a start other than the first. */
	private long endBefore(Start start) {
		Start previous = this.starts.get(this.starts.indexOf(start) - 1);
		return previous.candidate() + start.reference() - previous.reference();
	}

	/** Leaves a revision as it is if the candidate should not have issued it. */
	private long toReference(long candidate) {
		long end = Long.MAX_VALUE;
		for (Start start : this.starts.reversed()) {
			if (candidate >= start.candidate()) {
				long reference = start.reference() + candidate - start.candidate();
				return (reference <= end) ? reference : candidate;
			}
			end = start.reference();
		}
		// A small revision must not pass for the reference's.
		return -candidate;
	}

	@Override
	public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
		return new SimpleForwardingClientCall<>(next.newCall(method, options)) {

			@Override
			public void sendMessage(Q request) {
				super.sendMessage(map(request, RevisionMapping.this::toCandidate));
			}

			@Override
			public void start(Listener<R> listener, Metadata headers) {
				super.start(new SimpleForwardingClientCallListener<>(listener) {

					@Override
					public void onMessage(R response) {
						super.onMessage(map(response, (_, revision) -> toReference(revision)));
					}

				}, headers);
			}

		};
	}

	/** Replaces each positive revision in a message, or in a list of messages. */
	@SuppressWarnings("unchecked")
	private static <T> T map(T value, ToLongBiFunction<FieldDescriptor, Long> mapping) {
		if (value instanceof List<?> list) {
			return (T) list.stream().map((element) -> map(element, mapping)).toList();
		}
		if (!(value instanceof Message message)) {
			return value;
		}
		Message.Builder builder = message.toBuilder();
		message.getAllFields().forEach((field, content) -> {
			if (content instanceof Long revision && revision > 0 && field.getName().endsWith("revision")) {
				builder.setField(field, mapping.applyAsLong(field, revision));
			}
			else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
				builder.setField(field, map(content, mapping));
			}
		});
		return (T) builder.build();
	}

	@Override
	public String toString() {
		return "The candidate has started at " + this.starts;
	}

	private record Start(long reference, long candidate) {
	}

}
