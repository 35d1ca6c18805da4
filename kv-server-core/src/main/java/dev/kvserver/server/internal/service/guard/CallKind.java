package dev.kvserver.server.internal.service.guard;

/** What a call does besides its operations on keys. */
enum CallKind {

	/** Does not concern the store, such as a health check. */
	OPEN,

	/** Checks a password. */
	LOGIN,

	/** Reads keys, leases or the status, or renews a lease. */
	READ,

	/** Changes keys or leases. */
	WRITE,

	/** Reads data that only concerns administrators. */
	ADMIN_READ,

	/** Exports the whole store, including the password hashes. */
	EXPORT,

	/** Changes users, members or the whole store. */
	ADMIN_WRITE;

	boolean isGuarded() {
		return this != OPEN && this != LOGIN;
	}

	boolean isReadOnly() {
		return this != WRITE && this != ADMIN_WRITE;
	}

	boolean isAdministrative() {
		return this == ADMIN_READ || this == EXPORT || this == ADMIN_WRITE;
	}

	boolean isAudited() {
		return !isReadOnly() || this == LOGIN || this == EXPORT;
	}

}
