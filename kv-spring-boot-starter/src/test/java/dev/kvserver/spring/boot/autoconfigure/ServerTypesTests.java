package dev.kvserver.spring.boot.autoconfigure;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/** The starter only uses the packages of the server that applications can use. */
class ServerTypesTests {

	private static final DescribedPredicate<JavaClass> INTERNAL = resideInAPackage("dev.kvserver.server.internal..");

	@Test
	void internalPackagesOfTheServerAreNotUsed() {
		noClasses().should()
			.dependOnClassesThat(INTERNAL)
			.check(new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
				.importPackages("dev.kvserver.spring", "dev.kvserver.sample"));
	}

}
