package dev.kvserver.api.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import com.google.common.collect.Sets;
import org.jspecify.annotations.Nullable;

/** Lists the causes of a failure. */
public final class Causes {

	private Causes() {
	}

	/**
	 * Returns a failure followed by its causes, or an empty list for {@code null}. Unlike
	 * Guava's {@code getCausalChain}, this method accepts causes that form a cycle, and
	 * lists each of them once.
	 */
	public static List<Throwable> of(@Nullable Throwable failure) {
		List<Throwable> causes = new ArrayList<>();
		Set<Throwable> seen = Sets.newIdentityHashSet();
		for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
			causes.add(cause);
		}
		return causes;
	}

}
