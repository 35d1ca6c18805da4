package dev.kvserver.spring.session;

import dev.kvserver.client.internal.budget.WriteCost;

/**
 * What a session is worth if the budget is short. Most sessions of a flood never get a
 * second request, so those are evicted first. Among equals, the large ones go first: the
 * session of a login page is small, and then outlasts a flood of large ones.
 */
enum SessionStanding {

	/** Has a login, and is never evicted. */
	LOGGED_IN(0),

	/** Only known to the request that has created it. */
	NEW(1),

	/** Has had a second request, but has no login. */
	RETURNED(2);

	private final int code;

	SessionStanding(int code) {
		this.code = code;
	}

	/** A session with an unknown code is not evicted. */
	static SessionStanding of(int code) {
		return (code == NEW.code) ? NEW : (code == RETURNED.code) ? RETURNED : LOGGED_IN;
	}

	/** The number that is stored. */
	int code() {
		return this.code;
	}

	/** Returns the rank among the evictable sessions. */
	int rank(WriteCost write) {
		return ((this == NEW) ? 0 : 2) + (write.isLarge() ? 0 : 1);
	}

	SessionStanding afterAnotherRequest() {
		return (this == NEW) ? RETURNED : this;
	}

	SessionStanding withLogin(boolean login) {
		return login ? LOGGED_IN : (this == LOGGED_IN) ? RETURNED : this;
	}

}
