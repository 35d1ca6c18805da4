package dev.kvserver.etcd.internal;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The dependencies of the command. */
@Tag("integration")
class ArchitectureTests {

	private static final String ROOT = "dev.kvserver.etcd.internal";

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages(ROOT);

	@Test
	void packagesFormNoCycle() {
		slices().matching("dev.kvserver.(**)").should().beFreeOfCycles().check(CLASSES);
	}

	@Test
	void layersOfTheServerAreNotUsed() {
		noClasses().should()
			.dependOnClassesThat()
			.resideInAnyPackage("org.springframework..", "org.rocksdb..")
			.check(CLASSES);
		noClasses().that()
			.doNotBelongToAnyOf(ClientTlsFiles.class)
			.should()
			.dependOnClassesThat()
			.resideInAPackage("io.grpc..")
			.because("its classes are only loaded if the command is a client")
			.check(CLASSES);
		noClasses().should()
			.dependOnClassesThat(resideInAPackage("dev.kvserver.server.internal..")
				.and(resideOutsideOfPackages("..internal.shared..", "..internal.access")))
			.check(CLASSES);
	}

}
