package dev.kvserver.server.internal.store.auth;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeclarationNote;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * The notes that the members have stored about their declarations: a fingerprint of each
 * member's declaration, the users and roles that belong to a declaration, and whether a
 * declaration has enabled auth. Immutable.
 */
public final class DeclarationMetadata {

	static final String ENABLED = "enabled";

	static final String USER = "user/";

	static final String ROLE = "role/";

	private static final String MEMBER = "member/";

	private final Map<String, ByteString> notes;

	/** The names of the current members' notes. */
	private final List<String> members;

	/**
	 * Reads the notes.
	 * @param state users and roles
	 * @param memberIds the ids of the current members
	 */
	public DeclarationMetadata(AuthState state, List<Long> memberIds) {
		this.notes = state.notes();
		this.members = memberIds.stream().map(DeclarationMetadata::member).toList();
	}

	/** The name of the note with the fingerprint of a member. */
	static String member(long id) {
		return MEMBER + Long.toHexString(id);
	}

	boolean has(String note) {
		return this.notes.containsKey(note);
	}

	/** Returns the value of a note, empty if there is none. */
	ByteString value(String note) {
		return this.notes.getOrDefault(note, ByteString.EMPTY);
	}

	/** Returns the names of the users or of the roles that belong to a declaration. */
	List<String> names(String kind) {
		return this.notes.keySet()
			.stream()
			.filter((note) -> note.startsWith(kind))
			.map((note) -> note.substring(kind.length()))
			.toList();
	}

	/** Returns the users that clients cannot change. */
	public List<String> protectedUsers() {
		return fingerprints().isEmpty() ? List.of() : names(USER);
	}

	/** Returns the roles that clients cannot change, besides {@code root}. */
	public List<String> protectedRoles() {
		return fingerprints().isEmpty() ? List.of() : names(ROLE);
	}

	/** Returns the fingerprints of the current members that declare users. */
	List<ByteString> fingerprints() {
		return this.members.stream().filter(this::has).map(this::value).toList();
	}

	/**
	 * Returns the notes of members that were removed, or that came from a restored
	 * snapshot.
	 */
	List<String> ofFormerMembers() {
		return names(MEMBER).stream().map(MEMBER::concat).filter((note) -> !this.members.contains(note)).toList();
	}

	/**
	 * Whether a request would change what the current members declare.
	 * @param request the request of a client
	 * @return {@code false} for all requests if no member declares users
	 */
	public boolean protectsFrom(InternalRaftRequest request) {
		// A request that is not set has an empty name, which is never declared.
		Stream<String> users = Stream.of(request.getAuthUserDelete().getName(),
				request.getAuthUserChangePassword().getName(), request.getAuthUserGrantRole().getUser(),
				request.getAuthUserRevokeRole().getName());
		Stream<String> roles = Stream.of(request.getAuthRoleDelete().getRole(),
				request.getAuthRoleGrantPermission().getName(), request.getAuthRoleRevokePermission().getRole());
		return !fingerprints().isEmpty() && (request.hasAuthDisable() || users.anyMatch((user) -> has(USER + user))
				|| roles.anyMatch((role) -> role.equals(AuthState.ROOT) || has(ROLE + role)));
	}

	/** Creates the request that adds a note, or replaces its value. */
	static InternalRaftRequest.Builder put(String note, ByteString value) {
		return InternalRaftRequest.newBuilder()
			.setDeclarationNote(DeclarationNote.newBuilder().setName(note).setValue(value));
	}

	/** Creates the request that removes a note. */
	static InternalRaftRequest.Builder remove(String note) {
		return InternalRaftRequest.newBuilder().setDeclarationNote(DeclarationNote.newBuilder().setName(note));
	}

}
