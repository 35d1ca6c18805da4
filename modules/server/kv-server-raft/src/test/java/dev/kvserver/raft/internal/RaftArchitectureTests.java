package dev.kvserver.raft.internal;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.forwarding.ForwardingStoreServer;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.runtime.ServerContext;
import dev.kvserver.server.internal.engine.runtime.StoreServer;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The dependencies of the module on the server.
 */
@Tag("integration")
class RaftArchitectureTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.raft.internal");

	/** The packages that work with the server. All others only know its log. */
	private static final String[] SERVER_PACKAGES = { "..raft.internal.server", "..raft.internal.forwarding",
			"..raft.internal.autopilot", "..raft.internal.member", "..raft.internal.port" };

	@Test
	void packagesFormNoCycle() {
		slices().matching("dev.kvserver.raft.(**)").should().beFreeOfCycles().check(CLASSES);
	}

	/** In the jar, {@code LoggerFactory} creates loggers that drop and shorten lines. */
	@Test
	void adviceToTheOperatorIsNotLimited() {
		noClasses().that()
			.resideInAnyPackage(SERVER_PACKAGES)
			.should()
			.dependOnClassesThat()
			.areAssignableTo(LoggerFactory.class)
			.check(CLASSES);
	}

	@Test
	void raftDoesNotUseTheStateOfTheServer() {
		assertThat(CLASSES).hasSizeGreaterThan(20);
		noClasses().that()
			.resideOutsideOfPackages(SERVER_PACKAGES)
			.should()
			.dependOnClassesThat()
			.resideInAnyPackage("dev.kvserver.server", "..internal.engine..", "..internal.transport..",
					"..internal.service..", "..replication.apply..", "..store.auth..", "..store.lease..",
					"..store.mvcc..", "org.springframework..")
			.check(CLASSES);
	}

	@Test
	void logKnowsNeitherTheServerNorRouting() {
		noClasses().that(assignableTo(LogProvider.class).or(assignableTo(MemberTasks.class)))
			.should()
			.dependOnClassesThat(belongToAnyOf(CurrentEngine.class, ServerContext.class, StoreServer.class,
					ForwardingStoreServer.class, Autopilot.class))
			.check(CLASSES);
	}

	@Test
	void logProviderKeepsNoStateOfAnEngine() {
		classes().that().areAssignableTo(LogProvider.class).should().haveOnlyFinalFields().check(CLASSES);
	}

	@Test
	void lowerPackagesDoNotUseHigherOnes() {
		noClasses().that()
			.resideInAnyPackage("dev.kvserver.raft.internal.peer..", "dev.kvserver.raft.internal.snapshot..")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("dev.kvserver.raft.internal")
			.check(CLASSES);
		noClasses().that()
			.resideInAPackage("dev.kvserver.raft.internal.peer..")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("dev.kvserver.raft.internal.snapshot..")
			.check(CLASSES);
	}

	@Test
	void transportOfJRaftIsNotUsed() {
		noClasses().should()
			.dependOnClassesThat()
			.resideInAnyPackage("com.alipay.remoting..", "com.alipay.sofa.jraft.rpc.impl..", "io.grpc.internal..")
			.check(CLASSES);
	}

}
