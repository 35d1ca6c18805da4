package dev.kvserver.spring.boot.server.autoconfigure;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The dependencies of the starter. */
class StarterArchitectureTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.spring");

	@Test
	void packagesFormNoCycle() {
		slices().matching("dev.kvserver.(**)").should().beFreeOfCycles().check(CLASSES);
	}

	@Test
	void internalPackagesOfTheServerAreNotUsed() {
		noClasses().should().dependOnClassesThat().resideInAPackage("dev.kvserver.server.internal..").check(CLASSES);
	}

}
