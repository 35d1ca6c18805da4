package dev.kvserver.architecture;

import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.KeepAliveLease;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.internal.write.WriteExecutor;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.spring.boot.test.KvTestCluster;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;

/** The features in the client and in the Spring modules have one way to write. */
class ClientBoundaryTests {

	/** The test starter is left out, since it prepares the store directly. */
	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption((location) -> !location.contains(KvTestCluster.class.getPackageName().replace('.', '/')))
		.importPackages("dev.kvserver.client", "dev.kvserver.spring", "dev.kvserver.api");

	private static final DescribedPredicate<JavaClass> EXECUTOR = resideInAPackage(
			WriteExecutor.class.getPackageName());

	/**
	 * All but the executor, the stores, and what passes the application's requests on.
	 */
	private static final DescribedPredicate<JavaClass> FEATURES = not(
			EXECUTOR.or(assignableTo(KvStore.class)).or(belongToAnyOf(KvClient.class, StoreReader.class)));

	/** A method that is not listed here counts as a write, also a new one. */
	private static final Set<String> READS = Set.of("range", "get", "getAsync", "getAll", "getAllAsync", "watch",
			"watchPublisher", "await", "builder", "requestTimeout", "close");

	@Test
	void featuresDoNotWriteAroundTheExecutor() {
		noClasses().that(FEATURES)
			.should()
			.accessTargetWhere(describe("a write of the store or the client",
					(access) -> writes(access, KvStore.class) || writes(access, KvClient.class)))
			.check(CLASSES);
	}

	private static boolean writes(JavaAccess<?> access, Class<?> api) {
		return access.getTargetOwner().isAssignableTo(api) && !READS.contains(access.getName())
				&& Stream.of(api.getMethods()).anyMatch((method) -> method.getName().equals(access.getName()));
	}

	@Test
	void onlyTheExecutorWaitsForABudget() {
		noClasses().that(not(EXECUTOR))
			.should()
			.callMethod(Budget.class, "write", WriteCost.class, Supplier.class)
			.check(CLASSES);
	}

	@Test
	void onlyTransactionsOfTheApplicationHaveWritesThatAreNotRecovered() {
		noClasses().that(not(belongToAnyOf(KvTxn.class)))
			.should()
			.callMethod(Write.Transaction.class, "unrecoverable")
			.check(CLASSES);
	}

	@Test
	void featuresOnlySeeTheDescriptionOfAWrite() {
		DescribedPredicate<JavaClass> visible = belongToAnyOf(Write.class, WriteEvidence.class, Expiry.class,
				StoreWriter.class, Leases.class, KeepAliveLease.class);
		noClasses().that(not(EXECUTOR.or(belongToAnyOf(ClientParts.class))))
			.should()
			.dependOnClassesThat(EXECUTOR.and(not(visible)))
			.check(CLASSES);
	}

	@Test
	void nobodyCreatesFurtherQueuesReadersOrWatchers() {
		DescribedPredicate<JavaClass> parts = belongToAnyOf(KeyQueues.class, StoreReader.class, StoreWatcher.class);
		noClasses().that(not(parts.or(belongToAnyOf(ClientParts.class))))
			.should()
			.callConstructorWhere(describe("that of a part", (call) -> parts.test(call.getTargetOwner())))
			.check(CLASSES);
	}

	@Test
	void nobodyKeepsOrPassesOnAllParts() {
		noMembers().that()
			.areDeclaredInClassesThat(not(resideInAPackage(ClientParts.class.getPackageName())
				.or(belongToAnyOf(KvClient.class, ClientInternals.class))))
			.should(have(describe("ClientParts in its signature", ClientBoundaryTests::mentionsAllParts)))
			.check(CLASSES);
	}

	private static boolean mentionsAllParts(JavaMember member) {
		return member.getAllInvolvedRawTypes().stream().anyMatch((type) -> type.isEquivalentTo(ClientParts.class));
	}

}
