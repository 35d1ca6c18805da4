package dev.kvserver.api;

import io.grpc.Status;

/**
 * The errors that this server returns, with etcd's exact texts and gRPC codes. Go clients
 * map errors by their text and other clients by their code, so both are part of the
 * contract (etcd-contract section 3.1).
 */
@SuppressWarnings("ImmutableEnumChecker") // Status is immutable, only not annotated so
public enum EtcdError {

	/** No key in a Range, Put, DeleteRange, Txn operation or compare. */
	EMPTY_KEY(Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
	/**
	 * A Put sets {@code ignore_value} or {@code ignore_lease} for a key that does not
	 * exist, or a Txn contains an empty operation.
	 */
	KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "etcdserver: key not found"),
	/** {@code ignore_value} together with a value. */
	VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
	/** {@code ignore_lease} together with a lease. */
	LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
	/** More operations in a txn than allowed. */
	TOO_MANY_OPS(Status.Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
	/** One branch of a txn puts a key twice, or both puts and deletes it. */
	DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
	/** A sort order or target that does not exist. */
	INVALID_SORT_OPTION(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
	/** The {@code client-api-version} metadata is not UTF-8. */
	INVALID_CLIENT_API_VERSION(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
	/** The requested revision is below the compact revision. */
	COMPACTED(Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
	/** The requested revision is above the current one. */
	FUTURE_REV(Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
	/** A Put or LeaseRevoke request refers to a lease that does not exist. */
	LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "etcdserver: requested lease not found"),
	/** A LeaseGrant request uses the id of an existing lease. */
	LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
	/** The TTL of a lease is above 9,000,000,000 seconds. */
	LEASE_TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
	/** The quota is exceeded, or the NOSPACE alarm is active. */
	NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
	/** The CORRUPT alarm is active, since one member's data differs from the others'. */
	CORRUPT(Status.Code.DATA_LOSS, "etcdserver: corrupt cluster"),
	/** The target of a leadership transfer cannot become the leader. */
	BAD_LEADER_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
	/** The target version of a downgrade is malformed. */
	WRONG_DOWNGRADE_VERSION_FORMAT(Status.Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
	/**
	 * The target version of a downgrade is not exactly one minor version below the
	 * current version.
	 */
	INVALID_DOWNGRADE_TARGET_VERSION(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
	/** A downgrade is already enabled. */
	DOWNGRADE_IN_PROCESS(Status.Code.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
	/** An enumeration value that does not exist. */
	UNKNOWN_METHOD(Status.Code.UNKNOWN, "etcdserver: unknown method"),
	/** There is no such member. */
	MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, "etcdserver: member not found"),
	/**
	 * The member id is already in use, for example because two members were added with
	 * the same URLs within one second.
	 */
	MEMBER_EXIST(Status.Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
	/** A member with that peer URL exists. */
	PEER_URL_EXISTS(Status.Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
	/** A member URL is malformed. */
	MEMBER_BAD_URLS(Status.Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
	/** The member to promote is not a learner. */
	MEMBER_NOT_LEARNER(Status.Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
	/** The learner to promote has not caught up with the leader's log. */
	LEARNER_NOT_READY(Status.Code.FAILED_PRECONDITION,
			"etcdserver: can only promote a learner member which is in sync with leader"),
	/** The cluster already has the maximum number of learners. */
	TOO_MANY_LEARNERS(Status.Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
	/**
	 * Too few started members would remain. etcd lists FailedPrecondition but sends
	 * Unknown.
	 */
	MEMBER_NOT_ENOUGH_STARTED(Status.Code.UNKNOWN,
			"etcdserver: re-configuration failed due to not enough started members"),
	/** Too few voters are connected for another member to be added. */
	UNHEALTHY(Status.Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),
	/** The client canceled its Watch call. */
	WATCH_CANCELED(Status.Code.CANCELLED, "etcdserver: watch canceled"),
	/** The encoded request exceeds the limit. */
	REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
	/**
	 * Too many requests are waiting to be applied. etcd lists ResourceExhausted but sends
	 * Unknown (section 3.2).
	 */
	TOO_MANY_REQUESTS(Status.Code.UNKNOWN, "etcdserver: too many requests"),
	/** Auth cannot be enabled: there is no user {@code root}. */
	ROOT_USER_NOT_EXIST(Status.Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
	/** Auth cannot be enabled: user {@code root} does not hold the role {@code root}. */
	ROOT_ROLE_NOT_EXIST(Status.Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
	/** The user to add already exists. */
	USER_ALREADY_EXIST(Status.Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
	/** The user name is empty, or a call has no credentials while auth is enabled. */
	USER_EMPTY(Status.Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
	/** There is no such user. */
	USER_NOT_FOUND(Status.Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
	/** The role to add already exists. */
	ROLE_ALREADY_EXIST(Status.Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
	/** There is no such role. */
	ROLE_NOT_FOUND(Status.Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
	/** A role without a name. */
	ROLE_EMPTY(Status.Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
	/** A login with an unknown user or a wrong password. */
	AUTH_FAILED(Status.Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
	/** A request to grant a permission does not specify the permission. */
	PERMISSION_NOT_GIVEN(Status.Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
	/** The user does not have the required permission. */
	PERMISSION_DENIED(Status.Code.PERMISSION_DENIED, "etcdserver: permission denied"),
	/** The role to revoke is not granted to the user. */
	ROLE_NOT_GRANTED(Status.Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
	/** The permission to revoke is not granted to the role. */
	PERMISSION_NOT_GRANTED(Status.Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
	/** A login while auth is disabled. */
	AUTH_NOT_ENABLED(Status.Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
	/** The token is unknown or has expired. */
	INVALID_AUTH_TOKEN(Status.Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
	/** A change that would lock out all users, or a permission on an invalid range. */
	INVALID_AUTH_MGMT(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
	/** Users or roles have changed since the caller was authenticated. */
	AUTH_OLD_REVISION(Status.Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
	/**
	 * A login supplies a password for a user who has no password. etcd defines no gRPC
	 * code for this error.
	 */
	NO_PASSWORD_USER(Status.Code.UNKNOWN, "auth: authentication failed, password was given for no password user"),
	/** A login on a server that only has the public key and cannot sign tokens. */
	TOKEN_VERIFY_ONLY(Status.Code.UNKNOWN, "auth: token signing attempted with verify-only key"),
	/** A password with more bytes than bcrypt supports. */
	PASSWORD_TOO_LONG(Status.Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
	/**
	 * The messages in a request are nested too deeply to be read back from the log. etcd
	 * has a higher limit, and does not have this error.
	 */
	NESTED_TOO_DEEP(Status.Code.INVALID_ARGUMENT,
			"kvserver: the request is nested more than 100 levels deep (at most 49 nested transactions)"),
	/**
	 * A single response would exceed the memory limit that all responses share. etcd has
	 * neither this limit nor this error.
	 */
	RESPONSE_TOO_LARGE(Status.Code.RESOURCE_EXHAUSTED, "kvserver: the response would be too large"),
	/**
	 * A write would grow a prefix beyond its quota, and was not applied. The text
	 * continues with the prefix and its use. etcd has neither this limit nor this error.
	 */
	PREFIX_FULL(Status.Code.FAILED_PRECONDITION, "kvserver: the prefix is full"),
	/**
	 * A request was applied, but its response could not be created. etcd does not have
	 * this error.
	 */
	RESPONSE_LOST(Status.Code.UNKNOWN, "kvserver: the request was carried out, but there is no response to it"),
	/**
	 * A lease was not revoked, since its keys have changed after a guard checked them.
	 * etcd does not have this error.
	 */
	LEASE_KEYS_CHANGED(Status.Code.UNAVAILABLE, "kvserver: the keys of the lease have changed meanwhile; try again"),
	/**
	 * The call would change the members or the leader of a Raft cluster, but the servers
	 * share a database instead of using Raft. etcd does not have this error.
	 */
	NOT_SUPPORTED_WITH_DATABASE(Status.Code.FAILED_PRECONDITION,
			"kvserver: the store is in a database, so instances join, leave and lead by themselves"),
	/** The call requires a leader, and there is none. */
	NO_LEADER(Status.Code.UNAVAILABLE, "etcdserver: no leader"),
	/** Only the leader supports the request. */
	NOT_LEADER(Status.Code.FAILED_PRECONDITION, "etcdserver: not leader"),
	/** The leader changed while the request was in flight. */
	LEADER_CHANGED(Status.Code.UNAVAILABLE, "etcdserver: leader changed"),
	/** The request was not applied in time. It may still be applied. */
	TIMEOUT(Status.Code.UNAVAILABLE, "etcdserver: request timed out"),
	/** The request timed out, possibly because the leader has failed. */
	TIMEOUT_LEADER_FAILED(Status.Code.UNAVAILABLE,
			"etcdserver: request timed out, possibly due to previous leader failure"),
	/** The request timed out while other members were unreachable. */
	TIMEOUT_CONNECTION_LOST(Status.Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
	/**
	 * There was no leader during the whole timeout, so the request was certainly not
	 * executed. Clients also receive this status when their own deadline has passed.
	 */
	DEADLINE_EXCEEDED(Status.Code.DEADLINE_EXCEEDED, "context deadline exceeded"),
	/** The leadership was not transferred in time. */
	TIMEOUT_LEADER_TRANSFER(Status.Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
	/** Learners only support serializable reads and requests for their own status. */
	NOT_SUPPORTED_FOR_LEARNER(Status.Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
	/** The server is stopping, or its log has failed. */
	STOPPED(Status.Code.UNAVAILABLE, "etcdserver: server stopped");

	private final Status status;

	private final EtcdException exception;

	EtcdError(Status.Code code, String text) {
		this.status = Status.fromCode(code).withDescription(text);
		this.exception = exception(text);
	}

	/**
	 * The status that is sent to the client.
	 * @return code and text
	 */
	public Status status() {
		return this.status;
	}

	/**
	 * The exact text.
	 * @return etcd's message
	 */
	public String text() {
		return this.exception.text();
	}

	/**
	 * Creates an exception with a more specific text.
	 * @param text the text that the client receives
	 * @return the exception
	 */
	public EtcdException exception(String text) {
		boolean timeout = name().startsWith("TIMEOUT") || this.status.getCode() == Status.Code.DEADLINE_EXCEEDED;
		return timeout ? new KvTimeoutException(this, text) : new EtcdException(this, text, null, false);
	}

	/**
	 * Returns the exception with this error's standard text. The exception is shared and
	 * has no stack trace.
	 * @return the exception
	 */
	public EtcdException exception() {
		return this.exception;
	}

}
