package dev.kvserver.server.internal.store.auth;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredUser;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Finds the next request that brings users and roles closer to what a member declares.
 * Except for notes, the requests are those that a client would send. They only depend on
 * the current state, so any member can continue where another one has stopped.
 * <p>
 * If each member enforced its own declaration, a rolling update would switch back and
 * forth. So each member stores a fingerprint of its declaration, and only changes users
 * and roles while more than half of the fingerprints match its own. A fingerprint is a
 * bcrypt hash, so it reveals no more about the passwords than their stored hashes.
 * <p>
 * Not thread-safe. Hashes passwords, which is slow the first time.
 */
public final class DeclarationSteps {

	private final AuthDeclaration declaration;

	/** Whether the options have no declaration at all. */
	private final boolean undeclared;

	private final long memberId;

	private final DeclaredSecret fingerprint;

	/** The declared passwords by user name. */
	private final Map<String, DeclaredSecret> passwords = new HashMap<>();

	/**
	 * Creates an instance. Fast.
	 * @param options the options, with or without a declaration
	 * @param memberId the id of this member
	 */
	public DeclarationSteps(AuthOptions options, long memberId) {
		this.declaration = Objects.requireNonNullElse(options.declaration(), AuthDeclaration.DISABLED);
		this.undeclared = options.declaration() == null;
		this.memberId = memberId;
		this.fingerprint = new DeclaredSecret(options.requiresAuth() ? digest(this.declaration) : "",
				options.bcryptCost());
		this.declaration.users().forEach((name, user) -> {
			if (user.password() != null) {
				this.passwords.put(name, new DeclaredSecret(user.password(), options.bcryptCost()));
			}
		});
	}

	/** Hashes the declaration to fit bcrypt's input limit. The result is never stored. */
	private static String digest(AuthDeclaration declaration) {
		Hasher hasher = Hashing.sha256().newHasher().putInt(declaration.users().size());
		declaration.users().forEach((name, user) -> {
			put(hasher,
					List.of(name, Objects.toString(user.password(), ""), Objects.toString(user.passwordHash(), "")));
			put(hasher, DeclarationPlan.roles(name, user));
		});
		declaration.roles().forEach((name, role) -> {
			put(hasher, List.of(name));
			put(hasher, role.read().stream().map(PrefixPermissions::keyPrefix).toList());
			put(hasher, role.write().stream().map(PrefixPermissions::keyPrefix).toList());
		});
		return hasher.hash().toString();
	}

	private static void put(Hasher hasher, Collection<String> texts) {
		hasher.putInt(texts.size());
		texts.forEach((text) -> hasher.putInt(text.length()).putUnencodedChars(text));
	}

	/**
	 * Whether there can be a next step. Fast; any thread.
	 * @param state users and roles
	 * @return {@code false} if this member declares nothing, and has stored no note
	 */
	public boolean hasWork(AuthState state) {
		return !this.undeclared
				|| new DeclarationMetadata(state, List.of()).has(DeclarationMetadata.member(this.memberId));
	}

	/**
	 * Returns the next step.
	 * @param state users and roles
	 * @param memberIds the ids of the current members
	 * @return the step, {@code null} if this member has nothing to do
	 */
	public @Nullable Step next(AuthState state, List<Long> memberIds) {
		if (!hasWork(state) || !memberIds.contains(this.memberId)) {
			return null;
		}
		DeclarationMetadata notes = new DeclarationMetadata(state, memberIds);
		DeclarationPlan plan = new DeclarationPlan(state, notes, this.passwords);
		String own = DeclarationMetadata.member(this.memberId);
		if (!this.declaration.enabled()) {
			plan.removeNote(own);
			if (!this.undeclared && notes.fingerprints().isEmpty()) {
				plan.disable();
			}
		}
		else if (!this.fingerprint.matches(notes.value(own))) {
			plan.putNote(own, this.fingerprint.hash());
		}
		else {
			if (hasMajority(notes)) {
				plan.reach(this.declaration);
			}
			// Enable auth even without a majority, since no client is served until auth
			// is enabled.
			plan.enable();
		}
		return plan.first();
	}

	/**
	 * Whether this member declares users, and most members do not declare the same.
	 * @param state users and roles
	 * @param memberIds the ids of the current members
	 * @return {@code true} if the declaration can only take effect after other members
	 * have changed
	 */
	public boolean lacksMajority(AuthState state, List<Long> memberIds) {
		return this.declaration.enabled() && !hasMajority(new DeclarationMetadata(state, memberIds));
	}

	private boolean hasMajority(DeclarationMetadata notes) {
		List<ByteString> all = notes.fingerprints();
		return 2 * all.stream().filter(this.fingerprint::matches).count() > all.size();
	}

	/**
	 * Describes why the declaration is not in effect although there is no next step.
	 * @param state users and roles
	 * @param memberIds the ids of the current members
	 * @return a text for the log, empty if there is nothing
	 */
	public String blocker(AuthState state, List<Long> memberIds) {
		if (this.undeclared) {
			return "";
		}
		DeclarationMetadata notes = new DeclarationMetadata(state, memberIds);
		if (!this.declaration.enabled()) {
			return !state.enabled() ? "" : "Authentication stays enabled, since "
					+ (notes.has(DeclarationMetadata.ENABLED) ? "other members declare it" : "a client has enabled it");
		}
		if (!hasMajority(notes)) {
			return "The users and roles that this member declares take effect when most members declare the same";
		}
		User stored = state.user(AuthState.ROOT);
		DeclaredUser declared = requireNonNull(this.declaration.users().get(AuthState.ROOT));
		if (stored != null && stored.getOptions().getNoPassword() && declared.canLogIn()) {
			return "The user 'root' was added without a password, and cannot get one while authentication is "
					+ "enabled. Declare authentication as disabled for one start";
		}
		return "";
	}

	/**
	 * One change.
	 *
	 * @param subject what is changed, for the log; empty for a note
	 * @param request the request, without a caller
	 */
	public record Step(String subject, InternalRaftRequest request) {
	}

}
