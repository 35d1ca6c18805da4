package dev.kvserver.client.internal.parts;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.call.KvTimer;

/**
 * Reaches a private member of a public type from other packages, without adding to its
 * API. The type defines its accessor in its static initializer, which has run before
 * there is an instance. Thread-safe.
 *
 * @param <T> the type of the member
 */
public final class Accessor<T> {

	/** The parts of a {@code KvClient}. */
	public static final Accessor<ClientParts> PARTS = new Accessor<>();

	/** Sets the timer of a {@code KvClientBuilder}. */
	public static final Accessor<Consumer<KvTimer>> TIMER = new Accessor<>();

	/** Creates a view of {@code KvValues} that also deletes below another prefix. */
	public static final Accessor<Function<String, Object>> ALSO_DELETING = new Accessor<>();

	/** Sets the {@code LockScope} of {@code KvLocks}. */
	public static final Accessor<Consumer<Object>> LOCK_SCOPE = new Accessor<>();

	/** Creates empty {@code LockEntries} for {@code KvLocks}. */
	public static final Accessor<Object> LOCK_ENTRIES = new Accessor<>();

	/** The {@code AcquiredLocks} of {@code KvLocks}. */
	public static final Accessor<Object> ACQUIRED_LOCKS = new Accessor<>();

	private volatile @Nullable Function<Object, T> member;

	private Accessor() {
	}

	/** Called once, by the type that has the member. */
	public <O> void define(Class<O> owner, Function<O, T> member) {
		this.member = (instance) -> member.apply(owner.cast(instance));
	}

	/** Returns the member of an instance of that type. */
	public T of(Object instance) {
		return Objects.requireNonNull(this.member).apply(instance);
	}

}
