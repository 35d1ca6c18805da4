package dev.kvserver.architecture;

import java.nio.file.FileSystem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import com.google.protobuf.UnknownFieldSet;
import com.tngtech.archunit.core.domain.AccessTarget.MethodCallTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.proto.UnknownFields;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

/** Rules for the handwritten classes of all published modules. */
@Tag("integration")
class PublishedModulesTests {

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(new ImportOption.DoNotIncludeTests())
		.withImportOption((location) -> !location.contains("/dev/kvserver/proto/"))
		.withImportOption((location) -> !location.contains("/dev/kvserver/shaded/"))
		.importPackages("dev.kvserver");

	/** Types that only a service implements. */
	private static final List<Class<?>> SERVICES = List.of(AutoCloseable.class, Runnable.class, Executor.class,
			KvStore.class, BindableService.class, ServerInterceptor.class, ClientInterceptor.class,
			StreamObserver.class);

	/**
	 * Two cycles remain, since only another type would remove them: a factory of the API
	 * creates the request that the routes use, and the defaults of the options come from
	 * the plan, which alone divides the heap.
	 */
	@Test
	void packagesFormNoCycle() {
		slices().matching("dev.kvserver.(**)")
			.should()
			.beFreeOfCycles()
			.ignoreDependency(KvHttpRequest.class, ReceivedRequest.class)
			.ignoreDependency(KvServerOptions.Builder.class, MemoryPlan.class)
			.ignoreDependency(StoreOptions.Builder.class, MemoryPlan.class)
			.check(CLASSES);
	}

	@Test
	void noRecordIsAService() {
		assertThat(SERVICES)
			.allSatisfy((service) -> noClasses().that().areRecords().should().beAssignableTo(service).check(CLASSES));
	}

	/** Each meaning has a declared field, so unknown ones are only refused or dropped. */
	@Test
	void unknownFieldsCarryNoMeaning() {
		noClasses().that()
			.doNotBelongToAnyOf(UnknownFields.class)
			.should()
			.dependOnClassesThat()
			.belongToAnyOf(UnknownFieldSet.class)
			.check(CLASSES);
	}

	/** Windows has no POSIX attributes, and cannot delete or replace a mapped file. */
	@Test
	void differencesBetweenFileSystemsHaveOnePlace() {
		noClasses().that()
			.doNotBelongToAnyOf(OwnerOnly.class, DirectorySync.class)
			.should()
			.dependOnClassesThat()
			.haveNameMatching("java\\.nio\\.(file\\.attribute\\.(Posix|Acl|Dos).*|channels\\.FileChannel.MapMode)")
			.orShould()
			.callMethod(FileSystem.class, "supportedFileAttributeViews")
			.check(CLASSES);
	}

	/** The default is the common pool, which the application can occupy. */
	@Test
	void futuresDoNotUseTheDefaultExecutor() {
		noClasses().should()
			.callMethodWhere(describe("the executor is missing", (call) -> lacksExecutor(call.getTarget())))
			.check(CLASSES);
	}

	private static boolean lacksExecutor(MethodCallTarget method) {
		return method.getName().matches(".*Async|delayedExecutor")
				&& (method.getOwner().isAssignableTo(CompletionStage.class)
						|| method.getOwner().isAssignableTo(CompletableFuture.class))
				&& method.getRawParameterTypes().stream().noneMatch((type) -> type.isEquivalentTo(Executor.class));
	}

}
