package dev.kvserver.spring.cache;

import java.util.List;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

class CacheArchitectureTests {

	/** The parts in the order of the design note. */
	private static final List<String> PARTS = List.of("", ".internal.view", ".internal.transaction", ".internal.store",
			".internal.local", ".internal.entry", ".internal.call");

	@Test
	void eachPartOnlyUsesThoseThatFollowIt() {
		JavaClasses classes = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
			.importPackagesOf(KvCacheManager.class);
		List<String> packages = PARTS.stream().map(KvCacheManager.class.getPackageName()::concat).toList();
		for (int i = 1; i < packages.size(); i++) {
			noClasses().that()
				.resideInAPackage(packages.get(i))
				.should()
				.dependOnClassesThat()
				.resideInAnyPackage(packages.subList(0, i).toArray(String[]::new))
				.check(classes);
		}
	}

}
