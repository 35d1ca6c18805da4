package dev.kvserver.server.internal.transport;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.testing.LeakCheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Ends a test class with the {@link LeakCheck}. The ports of its tests stay open until
 * then, since closing a port would also discard what its clients have left behind.
 */
public final class PortLeakCheck implements BeforeAllCallback, AfterAllCallback {

	private static final List<Runnable> closings = new ArrayList<>();

	private static @Nullable LeakCheck check;

	/** Closes a port after the check. Its clients must have disconnected. */
	public static void closeAfterCheck(Runnable close) {
		assertThat(check).as("The test class needs @ExtendWith(PortLeakCheck.class)").isNotNull();
		closings.add(close);
	}

	@Override
	public void beforeAll(ExtensionContext context) {
		check = LeakCheck.ofThisJvm();
	}

	@Override
	public void afterAll(ExtensionContext context) {
		try {
			if (check != null) {
				check.assertNothingIsLeft();
			}
		}
		finally {
			check = null;
			closings.forEach(Runnable::run);
			closings.clear();
		}
	}

}
