package dev.kvserver.server.internal.engine;

import java.nio.file.Path;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** A start fails if no provider can do what the options ask for. */
class ProviderSelectionTests {

	@Test
	void snapshotIsRefusedUnlessTheLogImportsIt() {
		StoreOptions.Builder store = StoreOptions.builder().database(new ListServerProvider.ListDatabase());
		open(store);
		store.restore(RestoreOptions.builder(Path.of("snapshot.db")).build());
		assertThatRuntimeException().isThrownBy(() -> open(store)).withMessageContaining("cannot restore a snapshot");
	}

	@Test
	void databaseWithoutAProviderIsNamed() {
		KvDatabase unknown = () -> "nowhere";
		assertThatIllegalArgumentException().isThrownBy(() -> open(StoreOptions.builder().database(unknown)))
			.withMessageContainingAll(unknown.getClass().getName(), "META-INF/services");
	}

	private static void open(StoreOptions.Builder store) {
		KvServer.open(KvServerOptions.builder().store(store.build()).build()).close();
	}

}
