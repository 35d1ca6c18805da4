package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;
import java.util.concurrent.Executor;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.kvserver.api.KvStore;
import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records are for data. The test is here because the starter has the client and the
 * server on its class path.
 */
@Tag("integration")
class RecordsArchitectureTests {

	/** Types that only a service implements. */
	private static final List<Class<?>> SERVICES = List.of(AutoCloseable.class, Runnable.class, Executor.class,
			KvStore.class, BindableService.class, ServerInterceptor.class, ClientInterceptor.class,
			StreamObserver.class);

	@Test
	void noRecordIsAService() {
		JavaClasses classes = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
			.importPackages("dev.kvserver.api", "dev.kvserver.backup", "dev.kvserver.client", "dev.kvserver.server",
					"dev.kvserver.spring");
		assertThat(SERVICES)
			.allSatisfy((service) -> noClasses().that().areRecords().should().beAssignableTo(service).check(classes));
	}

}
