package dev.kvserver.client;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The client does not depend on the server.
 */
class ClientArchitectureTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.client");

	@Test
	void clientDoesNotUseInternalPackagesOfTheServer() {
		assertThat(CLASSES).hasSizeGreaterThan(20);
		noClasses().should()
			.dependOnClassesThat()
			.resideInAnyPackage("dev.kvserver.server.internal..", "dev.kvserver.spring..", "org.springframework..")
			.check(CLASSES);
	}

	@Test
	void internalPackagesOfGrpcAreNotUsed() {
		noClasses().should().dependOnClassesThat().resideInAnyPackage("io.grpc.internal..").check(CLASSES);
	}

	@Test
	void packagesOfTheClientAndItsApiFormNoCycle() {
		slices().matching("dev.kvserver.(**)")
			.should()
			.beFreeOfCycles()
			.check(new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
				.importPackages("dev.kvserver.client", "dev.kvserver.api"));
	}

	@Test
	void serverIsNotUsed() {
		noClasses().should()
			.dependOnClassesThat()
			.haveFullyQualifiedName("dev.kvserver.server.KvServer")
			.check(CLASSES);
	}

}
