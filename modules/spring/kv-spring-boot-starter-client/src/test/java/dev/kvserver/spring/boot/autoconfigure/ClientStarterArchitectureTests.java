package dev.kvserver.spring.boot.autoconfigure;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The dependencies of the client starter. */
class ClientStarterArchitectureTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.spring");

	@Test
	void packagesFormNoCycle() {
		slices().matching("dev.kvserver.(**)").should().beFreeOfCycles().check(CLASSES);
	}

	@Test
	void nothingDependsOnTheAutoConfigurations() {
		noClasses().that()
			.resideOutsideOfPackage("..autoconfigure")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("dev.kvserver..autoconfigure")
			.check(CLASSES);
	}

	@Test
	void apiAndPropertiesAreBelowTheImplementation() {
		noClasses().that()
			.resideOutsideOfPackages("..autoconfigure", "..internal..")
			.should()
			.dependOnClassesThat()
			.haveNameMatching("dev.kvserver.spring.*internal.(?!support).*")
			.check(CLASSES);
	}

	@Test
	void autoconfigurePackagesOnlyConfigure() {
		noClasses().that()
			.resideInAPackage("..autoconfigure..")
			.and()
			.areTopLevelClasses()
			.should()
			.haveNameNotMatching(
					".*(AutoConfiguration|Condition|ImportFilter|FailureAnalyzer|RuntimeHints|package-info)")
			.check(CLASSES);
	}

}
