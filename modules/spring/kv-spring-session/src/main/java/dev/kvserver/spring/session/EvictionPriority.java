package dev.kvserver.spring.session;

/** The kinds of sessions, in the order in which {@link SessionCleanup} evicts them. */
enum EvictionPriority {

	/** Only known to the request that has created it, like most sessions of a flood. */
	NEW(1),

	/** Has had a second request, but has no login. */
	RETURNED(2),

	/** Has a login. */
	LOGGED_IN(3);

	private final int code;

	EvictionPriority(int code) {
		this.code = code;
	}

	static EvictionPriority of(int code) {
		if (code == NEW.code) {
			return NEW;
		}
		return (code == RETURNED.code) ? RETURNED : LOGGED_IN;
	}

	/** The number that is stored. */
	int code() {
		return this.code;
	}

	EvictionPriority afterAnotherRequest() {
		return (this == NEW) ? RETURNED : this;
	}

	EvictionPriority withLogin(boolean login) {
		if (login) {
			return LOGGED_IN;
		}
		return (this == LOGGED_IN) ? RETURNED : this;
	}

}
