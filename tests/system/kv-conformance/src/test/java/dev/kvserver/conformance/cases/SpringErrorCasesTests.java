package dev.kvserver.conformance.cases;

import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;

/** The same errors through Spring's gRPC server. */
@Tag("real-etcd")
class SpringErrorCasesTests extends ErrorCasesTests {

	@Override
	BothServers start() {
		return BothServers.withSpringsServer();
	}

	/** That server refuses unknown methods by itself, with the text of grpc-java. */
	@Override
	Stream<Arguments> cases() {
		return ofServices();
	}

}
