package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * The order of the interceptors of etcd's services. A call passes through three groups:
 * <ol>
 * <li>{@code observation} and {@code audit}, which also see the calls that are rejected
 * later,</li>
 * <li>the application's beans in their {@code @Order}, which may authenticate the
 * caller,</li>
 * <li>{@code deny}, {@code read-only}, {@code rate-limit} and {@code guard}.</li>
 * </ol>
 * The {@link AccessGate} precedes the second group, and the login limit wraps it. The
 * exception handling wraps the second and third groups. Additional guards extend the
 * rules of Spring Security to locks and elections.
 * <p>
 * The core surrounds this chain with its own interceptors, in
 * {@code Services.interceptors}. Those before the chain let it look up the caller and the
 * keys of a lease, and choose its threads. Those after it log slow calls, reject or delay
 * calls that the server cannot serve, and finally apply etcd's authentication, including
 * the {@link KvAuthenticator}. The chain therefore also sees calls with an invalid token.
 * <p>
 * The client port, the in-process channels and a server that the application builds from
 * {@code KvGrpcServices} use the {@linkplain #interceptors() whole chain}. The server of
 * {@code net.devh} {@linkplain #interceptors(List) adds its own interceptors} to the
 * second group. Spring's server uses the whole chain too, unless it has interceptors of
 * the application ({@link EtcdServiceConfigurer}). It then applies the
 * {@linkplain #beforeGlobalOnes() observation}, the global interceptors, starting with
 * the login limit, and the {@linkplain #behindGlobalOnes() rest of the chain}. Immutable.
 */
public final class InterceptorChain {

	private final InterceptorBeans beans;

	/**
	 * Limits attempts to guess credentials, or {@code null} if there is no rate limit.
	 */
	private final @Nullable KvLoginLimit logins;

	private final AccessGate gate;

	private final Map<String, ServerInterceptor> observers;

	private final Map<String, ServerInterceptor> application;

	private final Map<String, ServerInterceptor> limits;

	public InterceptorChain(InterceptorBeans beans, @Nullable KvLoginLimit logins, AccessGate gate) {
		this.beans = beans;
		this.gate = gate;
		this.logins = logins;
		this.observers = beans.builtIn("observation", "audit");
		this.application = beans.ofApplication();
		this.limits = beans.builtIn("deny", "read-only", "rate-limit", "guard");
	}

	public AccessGate gate() {
		return this.gate;
	}

	/** Returns the whole chain, in the order in which a call passes through it. */
	public List<ServerInterceptor> interceptors() {
		return interceptors(List.of());
	}

	/**
	 * Returns the whole chain, with additional interceptors before the application's
	 * beans.
	 */
	List<ServerInterceptor> interceptors(List<ServerInterceptor> further) {
		List<ServerInterceptor> all = concat(further, this.application.values()).distinct().toList();
		return assemble(this.observers.values(), all, List.of(), false);
	}

	/**
	 * Returns the chain for a service to which Spring gRPC applies the global
	 * interceptors itself. On Spring's server, the global interceptors run before this
	 * chain. For an application service on the client port, they run after this chain.
	 */
	List<ServerInterceptor> withoutGlobalOnes() {
		Map<String, ServerInterceptor> unobserved = this.beans.springObserves() ? this.beans.builtIn("audit")
				: this.observers;
		return assemble(unobserved.values(), notGlobal(), this.beans.global(), true);
	}

	/**
	 * Returns the observation of etcd's calls on Spring's server, where it takes the
	 * place of Spring's own. It thus also sees the calls that global interceptors reject.
	 */
	List<ServerInterceptor> beforeGlobalOnes() {
		return (this.beans.springObserves() && this.beans.springLeavesEtcdUnobserved())
				? List.copyOf(this.beans.builtIn("observation").values()) : List.of();
	}

	/** Returns the chain that follows the global interceptors on Spring's server. */
	List<ServerInterceptor> behindGlobalOnes() {
		return concat(List.of(new OutsideInterceptors()), withoutGlobalOnes()).toList();
	}

	private List<ServerInterceptor> assemble(Collection<ServerInterceptor> first, List<ServerInterceptor> second,
			List<ServerInterceptor> global, boolean alwaysHandleExceptions) {
		List<ServerInterceptor> chain = authenticating(second, global);
		if (this.logins != null) {
			chain.add(0, this.logins.before());
			chain.add(this.beans.hasOwnAuthenticator() ? this.logins.afterAuthenticator() : this.logins.after());
		}
		chain.addAll(this.limits.values());
		if (this.beans.hasGrpcSecurity()) {
			chain.addAll(SecurityGuards.methodRules(concat(global, second).toList(), this.beans::isOwn));
		}
		ServerInterceptor closed = this.gate.interceptor();
		if (closed != null) {
			chain.add(0, closed);
		}
		// Only the application's code throws exceptions for the handlers.
		if (GrpcLibraries.SPRING_GRPC && (alwaysHandleExceptions || !second.isEmpty()
				|| this.limits.containsKey("guard") || chain.stream().anyMatch(KvServerInterceptor::mayBlock))) {
			chain.add(0, this.beans.exceptionHandling());
			chain.add(new ResponseFailures());
		}
		return concat(first, chain).toList();
	}

	/**
	 * Returns the application's interceptors, with those that tell the server what Spring
	 * Security has found out about the caller.
	 * @param global the interceptors that Spring's server has already run
	 */
	private List<ServerInterceptor> authenticating(List<ServerInterceptor> second, List<ServerInterceptor> global) {
		List<ServerInterceptor> chain = new ArrayList<>();
		List<ServerInterceptor> outside = global.stream().filter(GrpcLibraries::isSpringSecurity).toList();
		if (!outside.isEmpty()) {
			chain.add(SecurityRecheck.afterGlobal(outside));
		}
		for (ServerInterceptor bean : second) {
			chain.add(SpringSecurityInterceptor.mark(bean));
			if (GrpcLibraries.isSpringSecurity(bean)) {
				chain.add(SecurityRecheck.after(bean));
			}
		}
		if (GrpcLibraries.SPRING_SECURITY && (!second.isEmpty() || !global.isEmpty() || authenticator() != null)) {
			boolean rechecked = concat(global, second).anyMatch(GrpcLibraries::isSpringSecurity);
			chain.add(
					new SecurityCaller(this.beans.hasGrpcSecurity(), rechecked ? null : this.beans.uncheckedStreams()));
		}
		return chain;
	}

	private List<ServerInterceptor> notGlobal() {
		return this.application.values().stream().filter((bean) -> !this.beans.global().contains(bean)).toList();
	}

	/**
	 * Whether {@linkplain #withoutGlobalOnes() the chain without the global interceptors}
	 * may run on the threads of Spring's server. It may if nothing in the chain can block
	 * except exception handlers and Spring Security. Spring's server runs those two on
	 * its own threads anyway.
	 */
	boolean suitsThreadsOfSpring() {
		return Stream.of(this.observers.values(), notGlobal(), this.limits.values())
			.flatMap(Collection::stream)
			.noneMatch(KvServerInterceptor::mayBlock);
	}

	/**
	 * Returns the global interceptors up to Spring Security's last one, in their order.
	 * The list is empty without Spring Security.
	 */
	List<ServerInterceptor> globalOnesUpToSecurity() {
		return this.beans.global()
			.reversed()
			.stream()
			.dropWhile((bean) -> !GrpcLibraries.isSpringSecurity(bean))
			.toList()
			.reversed();
	}

	/** Whether Spring's server has a global interceptor that matters for etcd's calls. */
	boolean needsGlobalOnes() {
		return !this.beans.global().stream().allMatch(this.beans::addsNothingToChain);
	}

	boolean isLoginLimit(ServerInterceptor bean) {
		return this.beans.isLoginLimit(bean);
	}

	/**
	 * Returns the name of one of the application's beans, or {@code null} if it is not in
	 * the whole chain.
	 */
	@Nullable String nameOf(ServerInterceptor bean) {
		return this.application.keySet()
			.stream()
			.filter((name) -> bean.equals(this.application.get(name)))
			.findFirst()
			.orElse(null);
	}

	/** Returns the names of the interceptors, in the order of the whole chain. */
	public List<String> names() {
		return Stream.of(this.observers, this.application, this.limits)
			.flatMap((group) -> group.keySet().stream())
			.toList();
	}

	/**
	 * Returns the authenticator that determines which user is making a call, or {@code
	 * null} if etcd's rules apply.
	 */
	public @Nullable KvAuthenticator authenticator() {
		return this.beans.authenticator();
	}

	/**
	 * Returns the names of the interceptors that are known to restrict clients' access to
	 * data.
	 */
	public List<String> restrictions() {
		return names().stream()
			.filter((name) -> this.application.containsKey(name)
					? GrpcLibraries.isSpringSecurity(this.application.get(name))
					: this.limits.containsKey(name) && !name.equals("rate-limit"))
			.toList();
	}

	private static <T> Stream<T> concat(Collection<T> first, Collection<T> second) {
		return Stream.concat(first.stream(), second.stream());
	}

}
