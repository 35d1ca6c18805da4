package dev.kvserver.conformance.cases;

import org.junit.jupiter.api.Tag;

/** The same watches through Spring's gRPC server. */
@Tag("real-etcd")
class SpringWatchCasesTests extends WatchCasesTests {

	@Override
	BothServers start() {
		return BothServers.withSpringsServer();
	}

}
