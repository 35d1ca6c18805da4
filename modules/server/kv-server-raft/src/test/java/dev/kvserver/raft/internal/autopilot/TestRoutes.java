package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;

/** Routes for the tests of other packages. */
public final class TestRoutes {

	private TestRoutes() {
	}

	/** Returns routes without members, for which no call waits. */
	public static MemberRouter withoutMembers() {
		return new MemberRouter(Duration.ofSeconds(-1));
	}

}
