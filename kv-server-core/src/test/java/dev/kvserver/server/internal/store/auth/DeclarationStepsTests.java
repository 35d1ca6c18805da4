package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.testing.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The states between two declarations, which clients of other members see. */
class DeclarationStepsTests {

	private static final List<String> USERS = List.of("ann", "bob");

	private static final List<String> PREFIXES = List.of("a/", "a/x/", "b/");

	private final AuthStore store = new AuthStore(new SimpleTokens(300, 1_000), false);

	private final WriteBatch batch = new MemoryStorage().newBatch();

	@Test
	void noUserEverHasARightThatNeitherDeclarationGives() {
		noUserEverHasARightThatNeitherDeclarationGives(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void noUserEverHasARightThatNeitherDeclarationGivesInFull() {
		noUserEverHasARightThatNeitherDeclarationGives(Share.FULL);
	}

	private void noUserEverHasARightThatNeitherDeclarationGives(Share share) {
		SplittableRandom random = new SplittableRandom(1);
		for (int i = 0; i < share.of(100); i++) {
			AuthDeclaration next = any(random);
			Set<String> either = new HashSet<>(rights());
			either.addAll(rights(next));

			assertThat(reach(next)).allSatisfy((rights) -> assertThat(either).containsAll(rights));
			assertThat(rights()).isEqualTo(rights(next));
		}
	}

	@Test
	void rightsStayWhileTheyMoveToAnotherRoleOrPrefix() {
		reach(declaration(Map.of("one", reader("a/x/"), "two", reader("a/", "b/")), List.of("one"), List.of("one")));

		// One user leaves a role that grows, for one that shrinks.
		assertThat(
				reach(declaration(Map.of("one", reader("a/"), "two", reader("a/x/")), List.of("one"), List.of("two"))))
			.allSatisfy((rights) -> assertThat(rights).contains("ann reads a/x/", "bob reads a/x/"));
		assertThat(reach(declaration(Map.of("renamed", reader("a/x/")), List.of("renamed"), List.of("renamed"))))
			.allSatisfy((rights) -> assertThat(rights).contains("ann reads a/x/", "bob reads a/x/"));
	}

	private static DeclaredRole reader(String... prefixes) {
		return new DeclaredRole(Set.of(prefixes), Set.of());
	}

	private static AuthDeclaration any(SplittableRandom random) {
		List<String> names = List.of("one", "two", "three").subList(0, 1 + random.nextInt(3));
		Map<String, DeclaredRole> roles = names.stream().collect(Collectors.toMap((name) -> name, (name) -> {
			Set<String> read = some(PREFIXES, random);
			Set<String> write = some(PREFIXES, random);
			return (read.isEmpty() && write.isEmpty()) ? reader("c/") : new DeclaredRole(read, write);
		}));
		return declaration(roles, List.copyOf(some(names, random)), List.copyOf(some(names, random)));
	}

	private static Set<String> some(List<String> all, SplittableRandom random) {
		return all.stream().filter((each) -> random.nextInt(3) == 0).collect(Collectors.toSet());
	}

	private static AuthDeclaration declaration(Map<String, DeclaredRole> roles, List<String> ann, List<String> bob) {
		return new AuthDeclaration(true, Map.of("root", DeclaredUser.NO_PASSWORD, "ann",
				new DeclaredUser(null, null, Set.copyOf(ann)), "bob", new DeclaredUser(null, null, Set.copyOf(bob))),
				roles);
	}

	/** Returns the rights after each step. */
	private List<Set<String>> reach(AuthDeclaration declaration) {
		DeclarationSteps steps = new DeclarationSteps(
				AuthOptions.builder().bcryptCost(4).declaration(declaration).build(), 1);
		List<Set<String>> rights = new ArrayList<>();
		DeclarationSteps.Step step = steps.next(this.store.current(), List.of(1L));
		while (step != null) {
			apply(step.request());
			rights.add(rights());
			assertThat(rights).hasSizeLessThan(100);
			step = steps.next(this.store.current(), List.of(1L));
		}
		return rights;
	}

	private void apply(InternalRaftRequest request) {
		if (request.hasAuthUserAdd()) {
			this.store.addUser(request.getAuthUserAdd(), this.batch);
		}
		else if (request.hasAuthUserGrantRole()) {
			this.store.grantRole(request.getAuthUserGrantRole().getUser(), request.getAuthUserGrantRole().getRole(),
					this.batch);
		}
		else if (request.hasAuthUserRevokeRole()) {
			this.store.revokeRole(request.getAuthUserRevokeRole().getName(), request.getAuthUserRevokeRole().getRole(),
					this.batch);
		}
		else if (request.hasDeclarationNote()) {
			this.store.note(request.getDeclarationNote(), this.batch);
		}
		else if (request.hasAuthRoleAdd()) {
			this.store.addRole(request.getAuthRoleAdd().getName(), this.batch);
		}
		else if (request.hasAuthRoleDelete()) {
			this.store.deleteRole(request.getAuthRoleDelete().getRole(), this.batch);
		}
		else if (request.hasAuthRoleGrantPermission()) {
			this.store.grantPermission(request.getAuthRoleGrantPermission(), this.batch);
		}
		else if (request.hasAuthRoleRevokePermission()) {
			this.store.revokePermission(request.getAuthRoleRevokePermission(), this.batch);
		}
		else {
			assertThat(request.hasAuthEnable()).isTrue();
			this.store.enable(this.batch);
		}
	}

	private Set<String> rights() {
		AuthState state = this.store.current().withEnabled(true);
		Set<String> rights = new TreeSet<>();
		Map<String, BiConsumer<AuthInfo, KeyRange>> checks = Map.of(" reads ", state::checkRead, " writes ",
				state::checkWrite);
		for (String user : USERS) {
			for (String key : PREFIXES) {
				checks.forEach((action, check) -> {
					try {
						check.accept(new AuthInfo(user, state.revision()), KeyRange.single(NameOrder.bytes(key)));
						rights.add(user + action + key);
					}
					catch (EtcdException ex) {
						// Denied.
					}
				});
			}
		}
		return rights;
	}

	private static Set<String> rights(AuthDeclaration declaration) {
		Set<String> rights = new TreeSet<>();
		declaration.users().forEach((name, user) -> declaration.roles().forEach((roleName, role) -> {
			if (user.roles().contains(roleName)) {
				keys(role.read()).forEach((key) -> rights.add(name + " reads " + key));
				keys(role.write()).forEach((key) -> rights.add(name + " writes " + key));
			}
		}));
		return rights;
	}

	private static Stream<String> keys(Set<String> prefixes) {
		return PREFIXES.stream().filter((key) -> prefixes.stream().anyMatch(key::startsWith));
	}

}
