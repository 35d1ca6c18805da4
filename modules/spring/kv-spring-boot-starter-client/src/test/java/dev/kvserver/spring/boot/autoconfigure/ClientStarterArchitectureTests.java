package dev.kvserver.spring.boot.autoconfigure;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.annotation.Condition;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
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
			.dependOnClassesThat(resideInAPackage("dev.kvserver.spring..internal..")
				.and(resideOutsideOfPackages("..internal.support")))
			.check(CLASSES);
	}

	@Test
	void autoconfigurePackagesOnlyConfigure() {
		classes().that()
			.resideInAPackage("..autoconfigure..")
			.and()
			.areTopLevelClasses()
			.and()
			.areNotInterfaces()
			.should()
			.beAnnotatedWith(AutoConfiguration.class)
			.orShould()
			.beAssignableTo(belongToAnyOf(Condition.class, AutoConfigurationImportFilter.class, FailureAnalyzer.class,
					RuntimeHintsRegistrar.class))
			.check(CLASSES);
	}

}
