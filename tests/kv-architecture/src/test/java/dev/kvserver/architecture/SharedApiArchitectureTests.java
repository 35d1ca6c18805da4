package dev.kvserver.architecture;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Marker;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.tls.ServerTrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * kv-api only has what both the client and the server need.
 */
@Tag("integration")
class SharedApiArchitectureTests {

	private static final DescribedPredicate<JavaClass> API = resideInAPackage("dev.kvserver.api..");

	private static final DescribedPredicate<JavaClass> SERVER = resideInAnyPackage("dev.kvserver..server..",
			"dev.kvserver.backup..", "dev.kvserver.v2..", "dev.kvserver.etcd..");

	/**
	 * Types that are shared as a whole, with what they call: protocols and formats, of
	 * which each side calls its own half, and the vocabulary for requests, futures and
	 * threads.
	 */
	private static final DescribedPredicate<JavaClass> INDIVISIBLE = belongToAnyOf(BlockingCall.class, Futures.class,
			DaemonThreads.class, ServerTrustManager.class, DeadlineLeases.class, Build.class, LockKeys.class,
			Marker.class, Requests.class);

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.importPackages("dev.kvserver.api", "dev.kvserver.client", "dev.kvserver.spring", "dev.kvserver.server",
				"dev.kvserver.backup", "dev.kvserver.v2", "dev.kvserver.etcd");

	@Test
	void bothSidesUseEachType() {
		assertThat(CLASSES.that(API))
			.filteredOn((type) -> type.isTopLevelClass() && type.getModifiers().contains(JavaModifier.PUBLIC))
			.isNotEmpty()
			// Class files do not show who uses its constants.
			.filteredOn((type) -> !type.isEquivalentTo(BudgetBounds.class))
			.filteredOn((type) -> !hasBothSides(reachable(type, SharedApiArchitectureTests::users).stream()))
			.isEmpty();
	}

	@Test
	void bothSidesCallEachInternalUtility() {
		assertThat(CLASSES.that(API.and(resideInAPackage("..internal..")))
			.stream()
			.flatMap((type) -> type.getMethods().stream()))
			.filteredOn((method) -> method.getModifiers().containsAll(Set.of(JavaModifier.PUBLIC, JavaModifier.STATIC)))
			.isNotEmpty()
			.filteredOn((method) -> !method.getOwner().isEnum() && !isShared(method))
			.isEmpty();
	}

	private static boolean isShared(JavaCodeUnit method) {
		List<JavaClass> owners = reachable(method, SharedApiArchitectureTests::callers).stream()
			.map(JavaCodeUnit::getOwner)
			.toList();
		return owners.stream().anyMatch(INDIVISIBLE) || hasBothSides(owners.stream());
	}

	private static Stream<JavaClass> users(JavaClass type) {
		return API.test(type) ? type.getDirectDependenciesToSelf().stream().map(Dependency::getOriginClass)
				: Stream.empty();
	}

	private static Stream<JavaCodeUnit> callers(JavaCodeUnit method) {
		return API.test(method.getOwner()) ? method.getAccessesToSelf().stream().map(JavaAccess::getOrigin)
				: Stream.empty();
	}

	private static boolean hasBothSides(Stream<JavaClass> users) {
		return users.filter(API.negate()).map(SERVER::test).distinct().count() == 2;
	}

	private static <T> Set<T> reachable(T start, Function<T, Stream<T>> next) {
		Set<T> found = new HashSet<>();
		List<T> added = List.of(start);
		while (found.addAll(added)) {
			added = added.stream().flatMap(next).distinct().toList();
		}
		return found;
	}

}
