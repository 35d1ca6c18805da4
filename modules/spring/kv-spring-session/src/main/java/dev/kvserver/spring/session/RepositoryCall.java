package dev.kvserver.spring.session;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Observes what Spring Session's filter does with the {@link KvSessionRepository}. The
 * filter neither reveals the session behind its {@code HttpSession}, nor whether there
 * was one to delete.
 */
class RepositoryCall {

	private static final ScopedValue<RepositoryCall> CURRENT = ScopedValue.newInstance();

	private static final RepositoryCall UNOBSERVED = new RepositoryCall();

	static RepositoryCall current() {
		return CURRENT.orElse(UNOBSERVED);
	}

	/** Runs an action, and returns whether it has deleted a session. */
	static boolean deletes(Runnable action) {
		var deletion = new RepositoryCall() {

			boolean happened;

			@Override
			void deleted() {
				this.happened = true;
			}

		};
		ScopedValue.where(CURRENT, deletion).run(action);
		return deletion.happened;
	}

	final <T extends @Nullable Object> T observe(Supplier<T> action) {
		return ScopedValue.where(CURRENT, this).call(action::get);
	}

	/** Is called before the session is saved for the first time. */
	void created(KvSession session) {
	}

	void found(KvSession session) {
	}

	void deleted() {
	}

}
