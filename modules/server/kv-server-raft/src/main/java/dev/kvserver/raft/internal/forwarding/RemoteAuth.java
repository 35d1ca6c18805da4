package dev.kvserver.raft.internal.forwarding;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;

import com.google.common.base.Throwables;
import com.google.common.cache.CacheBuilder;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.auth.CredentialsReader;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * Takes the place of the {@link AuthInterceptor} on a replica that forwards calls and
 * therefore knows no users or tokens. For the audit log and the limits, it asks a member
 * who a caller is, and caches the result briefly. Permissions never depend on this: the
 * member checks them for each call. Thread-safe.
 */
public final class RemoteAuth {

	private static final int MAX_CALLERS = 1_000;

	/** Limits pending lookups, which anyone can trigger and which cannot be evicted. */
	private static final int MAX_UNANSWERED = 256;

	private static final int REMEMBERED_SECONDS = 2;

	private final CredentialsReader reader;

	/** Calls {@link ReportedCaller#IDENTIFY}; must not block. */
	private final Function<ReportedCaller, CompletableFuture<String>> member;

	@SuppressWarnings("deprecation") // older releases of Guava lack the replacement
	private final ConcurrentMap<ReportedCaller, CompletableFuture<String>> users = CacheBuilder.newBuilder()
		.maximumSize(MAX_CALLERS)
		.expireAfterWrite(REMEMBERED_SECONDS, TimeUnit.SECONDS)
		.<ReportedCaller, CompletableFuture<String>>build()
		.asMap();

	private final AtomicInteger unanswered = new AtomicInteger();

	private volatile boolean enabled;

	/**
	 * Creates an instance. {@code commonName} and {@code user} are passed to a
	 * {@link CredentialsReader}.
	 */
	public RemoteAuth(Function<ServerCall<?, ?>, @Nullable String> commonName,
			BiFunction<ServerCall<?, ?>, Metadata, @Nullable String> user,
			Function<ReportedCaller, CompletableFuture<String>> member) {
		this.reader = new CredentialsReader(commonName, user);
		this.member = member;
	}

	/** Whether auth was enabled when a member last responded. Does not block. */
	@SuppressWarnings("FutureReturnValueIgnored") // the response is for later callers
	public boolean isEnabled() {
		identify(ReportedCaller.ANONYMOUS);
		return this.enabled;
	}

	private CompletableFuture<String> identify(ReportedCaller caller) {
		CompletableFuture<String> known = this.users.get(caller);
		return (known != null) ? known : this.users.computeIfAbsent(caller, this::ask);
	}

	private CompletableFuture<String> ask(ReportedCaller caller) {
		CompletableFuture<String> user = this.member.apply(caller);
		this.unanswered.incrementAndGet();
		return user.whenComplete(this::note);
	}

	private void note(@Nullable String user, @Nullable Throwable failure) {
		this.unanswered.decrementAndGet();
		if (user != null) {
			this.enabled = !user.isEmpty();
		}
		else if (failure != null && Throwables.getRootCause(failure) instanceof EtcdException refusal
				&& refusal.error() == EtcdError.USER_EMPTY) {
			this.enabled = true;
		}
	}

	/**
	 * Returns the interceptor that provides the {@link CallerIdentity} to the
	 * application's interceptors, which follow it. Resolving the identity blocks, so they
	 * have to run on {@link ExtensionThreads}. The interceptor also records a login
	 * before a large request asks for memory.
	 */
	public ServerInterceptor first() {
		return this::attachIdentity;
	}

	private <Q, A> ServerCall.Listener<Q> attachIdentity(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		noteLogin(ReportedCaller.of(this.reader.shown(call, headers)));
		CallerIdentity caller = new CallerIdentity(call.getMethodDescriptor(), this::user, this::awaitEnabled);
		return Contexts.interceptCall(Context.current().withValue(CallerIdentity.CURRENT, caller), call, headers, next);
	}

	private boolean awaitEnabled() {
		try {
			return !identify(ReportedCaller.ANONYMOUS).join().isEmpty();
		}
		catch (CompletionException ex) {
			if (ex.getCause() instanceof EtcdException refusal && refusal.error() == EtcdError.USER_EMPTY) {
				return true;
			}
			throw EtcdError.TIMEOUT.exception();
		}
	}

	private String user(ServerCall<?, ?> call, Metadata headers, @Nullable Credentials known) {
		ReportedCaller caller = ReportedCaller.of((known != null) ? known : this.reader.read(call, headers));
		try {
			return caller.equals(ReportedCaller.ANONYMOUS) ? "" : identify(caller).join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof EtcdException refusal) ? refusal : EtcdError.TIMEOUT.exception();
		}
	}

	/**
	 * Returns what to tell the member about the caller of the current call. Blocks if the
	 * authenticator does.
	 */

	public ReportedCaller report(ServerCall<?, ?> call, Metadata headers) {
		Credentials credentials = this.reader.read(call, headers);
		CallerIdentity current = CallerIdentity.CURRENT.get();
		if (current != null) {
			current.setChecked(credentials);
		}
		ReportedCaller caller = ReportedCaller.of(credentials);
		noteLogin(caller);
		return caller;
	}

	/** Marks the call as authenticated, which allows it to use more memory. */
	private void noteLogin(ReportedCaller caller) {
		CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();
		if (tracker != null) {
			noteLogin(caller, tracker.account());
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // on failure, it stays anonymous
	void noteLogin(ReportedCaller caller, MemoryAccount account) {
		if (account.isLoggedIn() || caller.equals(ReportedCaller.ANONYMOUS)
				|| (this.unanswered.get() >= MAX_UNANSWERED && !this.users.containsKey(caller))) {
			return;
		}
		// The response can come after the end of the call, and must not reference it.
		identify(caller).thenAccept((user) -> {
			if (!user.isEmpty()) {
				account.logIn();
			}
		});
	}

}
