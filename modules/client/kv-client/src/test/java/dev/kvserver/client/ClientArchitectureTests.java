package dev.kvserver.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The client does not depend on the server.
 */
@Tag("integration")
class ClientArchitectureTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.client");

	@Test
	void clientUsesNeitherTheServerNorSpring() {
		assertThat(CLASSES).hasSizeGreaterThan(20);
		noClasses().should()
			.dependOnClassesThat()
			.resideInAnyPackage("dev.kvserver.server..", "dev.kvserver.spring..", "org.springframework..")
			.check(CLASSES);
	}

	/** Recipes depend on the client, and the client on the transport, never back. */
	@Test
	void packagesOnlyDependOnLowerLayers() {
		List<String> layers = List.of(".internal.naming", ".concurrency .naming", ".value .internal.lease",
				".internal.access", "", ".internal.parts", ".internal.update", ".internal.write", ".internal.budget",
				".internal.read", ".internal.runtime", ".transport .internal.namespace",
				".internal.endpoint .internal.encryption", ".internal.call", ".spi", ".watch .lease",
				".data .internal.key");
		Map<String, Integer> depths = new HashMap<>();
		layers.forEach((layer) -> Stream.of(layer.split(" "))
			.forEach((name) -> depths.put("dev.kvserver.client" + name, layers.indexOf(layer))));
		assertThat(CLASSES).extracting(JavaClass::getPackageName).hasSameElementsAs(depths.keySet());
		depths.forEach((name, depth) -> noClasses().that()
			.resideInAPackage(name)
			.should()
			.dependOnClassesThat()
			.resideInAnyPackage(depths.entrySet()
				.stream()
				.filter((other) -> other.getValue() <= depth && !other.getKey().equals(name))
				.map(Map.Entry::getKey)
				.toArray(String[]::new))
			.check(CLASSES));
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

}
