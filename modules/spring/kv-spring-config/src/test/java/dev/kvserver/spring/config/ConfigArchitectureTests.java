package dev.kvserver.spring.config;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

class ConfigArchitectureTests {

	@Test
	void packagesFormNoCycle() {
		JavaClasses classes = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
			.importPackagesOf(KvConfig.class);
		slices().matching("dev.kvserver.(**)").should().beFreeOfCycles().check(classes);
	}

}
