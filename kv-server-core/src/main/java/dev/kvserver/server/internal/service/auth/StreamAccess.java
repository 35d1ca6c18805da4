package dev.kvserver.server.internal.service.auth;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.server.internal.store.key.KeyRange;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The checks that decide whether the caller of a long-lived stream is still allowed. Each
 * part that admits the stream leaves a check here, and {@code StreamRechecks} repeats
 * them. A check returns {@code false} to end the stream, and throws an exception if it
 * cannot tell.
 * <p>
 * Only the call refers to this object. The checks are added one at a time while the call
 * starts, and may be run by any thread.
 */
public final class StreamAccess {

	/**
	 * A waiting Lock or Campaign is not among these methods. It ends with its lease, and
	 * would lose its place in the queue whenever the caller's token is replaced.
	 */
	private static final Set<String> METHODS = Set.of(WatchGrpc.getWatchMethod().getFullMethodName(),
			LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
			ElectionGrpc.getObserveMethod().getFullMethodName());

	private volatile List<Check> checks = List.of();

	private volatile @Nullable Check authenticator;

	private volatile Function<Supplier<?>, ?> surroundings = Supplier::get;

	private volatile boolean needsWatchers;

	private volatile Supplier<Stream<KeyRange>> watchers = Stream::empty;

	/** Whether the calls of a method are checked again while they are open. */
	public static boolean isNeededBy(MethodDescriptor<?, ?> method) {
		return !method.getType().serverSendsOneMessage() && METHODS.contains(method.getFullMethodName());
	}

	/** Returns the checks of the current call, or {@code null} if it needs none. */
	public static @Nullable StreamAccess current() {
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		return (caller != null) ? caller.stream() : null;
	}

	/**
	 * Adds a check, which will run like a {@link #repeatable} question.
	 * @param judge see {@link Check}
	 */
	public void add(String judge, Supplier<Boolean> check) {
		Check added = new Check(judge, repeatable(check)::get);
		this.checks = Stream.concat(this.checks.stream(), Stream.of(added)).toList();
	}

	/**
	 * Sets the check of the authenticator. Interceptors can consult the authenticator
	 * several times for one call, and only its last answer determines the user.
	 */
	public void setAuthenticator(Check check) {
		this.authenticator = check;
	}

	/**
	 * Returns a function that asks the application's code a question from another thread,
	 * in the gRPC context that is current now.
	 */
	@SuppressWarnings("unchecked") // the surroundings return the answer
	public <T extends @Nullable Object> Supplier<T> repeatable(Supplier<T> question) {
		Context context = Context.current();
		return () -> {
			Context previous = context.attach();
			try {
				return (T) this.surroundings.apply(question);
			}
			finally {
				context.detach(previous);
			}
		};
	}

	/**
	 * Lets a framework restore its thread-local state for the repeated questions.
	 * @param surroundings asks a question, and returns its answer
	 */
	public void setSurroundings(Function<Supplier<?>, ?> surroundings) {
		this.surroundings = surroundings;
	}

	/** Returns all checks. */
	public List<Check> checks() {
		Check last = this.authenticator;
		return (last != null) ? Stream.concat(this.checks.stream(), Stream.of(last)).toList() : this.checks;
	}

	/** Asks the service, which starts later, to report the stream's watchers. */
	public void requireWatchers() {
		this.needsWatchers = true;
	}

	public boolean needsWatchers() {
		return this.needsWatchers;
	}

	/** Sets the source of {@link #watchers()}, which any thread may call. */
	public void setWatchers(Supplier<Stream<KeyRange>> watchers) {
		this.watchers = watchers;
	}

	/** Returns the ranges of the watchers that are open on this stream. */
	public Stream<KeyRange> watchers() {
		return this.watchers.get();
	}

	/**
	 * One of the checks.
	 *
	 * @param judge names what is asked for the log, such as "a guard"
	 * @param allows asks it
	 */
	public record Check(String judge, BooleanSupplier allows) {
	}

}
