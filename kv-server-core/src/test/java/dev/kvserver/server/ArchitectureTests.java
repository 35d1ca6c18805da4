package dev.kvserver.server;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.ServerRuntime;
import dev.kvserver.server.internal.engine.runtime.StartedServer;
import dev.kvserver.server.internal.engine.runtime.StatusSource;
import dev.kvserver.server.internal.engine.runtime.StoreServer;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Supervisor;
import dev.kvserver.server.internal.service.kv.KvRequests;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.store.mvcc.checkpoint.Checkpoints;
import dev.kvserver.server.internal.store.mvcc.checkpoint.IndexLoader;
import dev.kvserver.server.internal.store.mvcc.compaction.Compaction;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueCache;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.options.AutopilotOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasReturnType.Predicates.rawReturnType;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The rules for dependencies between packages. Each package only uses packages after it
 * in a list, so there are no cycles.
 */
@Tag("integration")
class ArchitectureTests {

	private static final String ROOT = "dev.kvserver.server";

	/** From top to bottom; the empty name is the root package. */
	private static final List<String> LAYERS = List.of("access", "", "engine.runtime", "engine.supervision",
			"engine.serving", "engine", "engine.embedded", "engine.startup", "engine.membership", "transport.gateway",
			"transport.port", "transport.http2", "transport.http", "service.guard", "service.coordination",
			"service.interceptor", "service.cluster", "service.maintenance", "service.lease", "service.kv",
			"service.quota", "service.watch.grpc", "service.auth", "service.rpc", "service.watch",
			"replication.compact", "replication.backup", "replication.consensus", "replication.apply",
			"replication.log", "store.snapshot", "store.auth", "store.mvcc.browse", "store.mvcc",
			"store.mvcc.checkpoint", "store.mvcc.compaction", "store.mvcc.view", "store.mvcc.index", "store.lease",
			"store.storage", "store.bolt", "store.key", "support.tls", "extension", "options", "backup", "tls",
			"support.loop", "support.memory", "support.metrics", "crypto", "support.proto", "report", "failure",
			"flags");

	/**
	 * Packages with replicated state, which must be the same on all members and after a
	 * replay.
	 */
	private static final String[] REPLICATED = { "..store.mvcc..", "..replication.apply..", "..store.lease..",
			"..store.auth.." };

	private static final Set<String> CLOCK_METHODS = Set.of("now", "nanoTime", "currentTimeMillis", "systemUTC",
			"systemDefaultZone", "system", "randomUUID", "random");

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages(ROOT);

	@Test
	void packagesUseOnlyThoseBelowThem() {
		assertThat(CLASSES.size()).isGreaterThanOrEqualTo(LAYERS.size());
		classes().should(useOnlyLowerPackages()).check(CLASSES);
	}

	@Test
	void sharedPackagesDoNotUseTheLayers() {
		noClasses().that()
			.resideInAPackage(ROOT + ".internal.shared..")
			.should()
			.dependOnClassesThat(
					resideInAnyPackage(ROOT + ".internal..").and(not(resideInAnyPackage(ROOT + ".internal.shared.."))))
			.check(CLASSES);
	}

	@Test
	void publicTypesDoNotExposeInternalOnes() {
		List<JavaClass> api = CLASSES.stream().filter((type) -> !isInternal(type) && isPublic(type)).toList();
		assertThat(api).isNotEmpty()
			.allSatisfy(
					(type) -> assertThat(exposedBy(type)).as(type.getName()).noneMatch(ArchitectureTests::isInternal));
	}

	/** It is in kv-server-raft, with forwarding. */
	@Test
	void onlyOptionsKnowTheAutopilot() {
		noClasses().that()
			.resideOutsideOfPackages(AutopilotOptions.class.getPackageName(), MemoryPlan.class.getPackageName())
			.should()
			.dependOnClassesThat(type(AutopilotOptions.class))
			.orShould()
			.callMethodWhere(target(rawReturnType(AutopilotOptions.class)))
			.check(CLASSES);
	}

	/** So a decorator is never asked by what it wraps. */
	@Test
	void localServerDoesNotCallItsDecorators() {
		noClasses()
			.that(belongToAnyOf(Engine.class, CurrentEngine.class, Supervisor.class).or(assignableTo(StoreServer.class))
				.or(assignableTo(StatusSource.class)))
			.should()
			.accessClassesThat(belongToAnyOf(StoreServer.class, StatusSource.class, StartedServer.class,
					ServerProvider.class, ServerRuntime.class))
			.check(CLASSES);
	}

	@Test
	void stateAndLogDoNotUseGrpc() {
		noClasses().that()
			.resideInAnyPackage("..internal.store..", "..internal.support..", "..service.watch",
					"..replication.apply..", "..replication.log..")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("io.grpc..")
			.check(CLASSES);
	}

	/** They are only public because the store consists of several packages. */
	@Test
	void partsOfTheStoreAreNotUsedOutsideOfIt() {
		noClasses().that()
			.resideOutsideOfPackage("..store.mvcc..")
			.should()
			.dependOnClassesThat(belongToAnyOf(TreeIndex.class, ValueCache.class, ValueReader.class, Compaction.class,
					Checkpoints.class, IndexLoader.class))
			.check(CLASSES);
	}

	@Test
	void rocksDbStaysInStorage() {
		noClasses().that()
			.resideOutsideOfPackage("..store.storage..")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("org.rocksdb..")
			.check(CLASSES);
	}

	/** Otherwise a request could bypass the interceptors. */
	@Test
	void transportsReachTheStoreOnlyThroughServices() {
		noClasses().that()
			.resideInAnyPackage("..transport.port..", "..transport.gateway..")
			.should()
			.dependOnClassesThat(type(KvRequests.class).or(resideInAnyPackage("..replication..", "..store..")))
			.check(CLASSES);
	}

	@Test
	void internalTypesOfGrpcAreNotUsed() {
		assertThat(CLASSES).noneMatch((type) -> type.getDirectDependenciesFromSelf()
			.stream()
			.anyMatch((dependency) -> isInternalToGrpc(dependency.getTargetClass())));
	}

	@Test
	void replicatedStateReadsNoClockAndNoRandomSource() {
		classes().that()
			.resideInAnyPackage(REPLICATED)
			.should(readNoClockAndNoRandomSource())
			.allowEmptyShould(true)
			.check(CLASSES);
	}

	private static boolean isInternal(JavaClass type) {
		return type.getPackageName().startsWith(ROOT + ".internal");
	}

	private static boolean isPublic(HasModifiers element) {
		return element.getModifiers().contains(JavaModifier.PUBLIC);
	}

	/**
	 * The supertypes of a type, and the types in the signatures of its public members.
	 */
	private static Set<JavaClass> exposedBy(JavaClass type) {
		Set<JavaClass> exposed = new HashSet<>(type.getAllRawInterfaces());
		exposed.addAll(type.getAllRawSuperclasses());
		type.getMembers()
			.stream()
			.filter(ArchitectureTests::isPublic)
			.forEach((member) -> exposed.addAll(member.getAllInvolvedRawTypes()));
		return exposed;
	}

	/** Includes gRPC's server with Netty, which is not used. */
	private static boolean isInternalToGrpc(JavaClass type) {
		return type.getPackageName().startsWith("io.grpc.internal") || type.getPackageName().startsWith("io.grpc.netty")
				|| (type.getPackageName().startsWith("io.grpc") && type.getSimpleName().startsWith("Internal"));
	}

	private static ArchCondition<JavaClass> useOnlyLowerPackages() {
		return new ArchCondition<>("use only packages below their own") {

			@Override
			public void check(JavaClass type, ConditionEvents events) {
				int own = LAYERS.indexOf(layer(type));
				if (own < 0 && !type.getSimpleName().equals("package-info")) {
					events.add(SimpleConditionEvent.violated(type, type.getName() + " is in no known package"));
				}
				for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
					JavaClass target = dependency.getTargetClass();
					if (isOurs(target) && LAYERS.indexOf(layer(target)) < own) {
						events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
					}
				}
			}

		};
	}

	private static ArchCondition<JavaClass> readNoClockAndNoRandomSource() {
		return new ArchCondition<>("read no clock and no random source") {

			@Override
			public void check(JavaClass type, ConditionEvents events) {
				for (JavaAccess<?> access : type.getAccessesFromSelf()) {
					if (isClockOrRandom(access)) {
						events.add(SimpleConditionEvent.violated(type, access.getDescription()));
					}
				}
			}

		};
	}

	private static boolean isClockOrRandom(JavaAccess<?> access) {
		JavaClass owner = access.getTargetOwner();
		boolean ofTheJdk = owner.getPackageName().startsWith("java.");
		return ofTheJdk && (RandomGenerator.class.isAssignableFrom(owner.reflect())
				|| CLOCK_METHODS.contains(access.getName()));
	}

	private static boolean isOurs(JavaClass type) {
		return type.getPackageName().equals(ROOT) || type.getPackageName().startsWith(ROOT + ".");
	}

	/**
	 * The package below the root and {@code internal}, or the empty name for the root
	 * itself. A shared package counts as the package of the API that it completes.
	 */
	private static String layer(JavaClass type) {
		String name = type.getPackageName();
		return name.equals(ROOT) ? ""
				: name.substring(ROOT.length() + 1).replace("internal.", "").replace("shared.", "");
	}

}
