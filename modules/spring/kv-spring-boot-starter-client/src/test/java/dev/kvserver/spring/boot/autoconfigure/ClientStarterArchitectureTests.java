package dev.kvserver.spring.boot.autoconfigure;

import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.annotation.Condition;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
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
				.and(resideOutsideOfPackages("..internal.settings", "..internal.support")))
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
			.orShould(be(describe("a hook of Spring Boot", ClientStarterArchitectureTests::isHook)))
			.check(CLASSES);
	}

	private static boolean isHook(JavaClass type) {
		return Stream
			.of(Condition.class, AutoConfigurationImportFilter.class, FailureAnalyzer.class,
					RuntimeHintsRegistrar.class)
			.anyMatch((hook) -> hook.isAssignableFrom(type.reflect()));
	}

}
