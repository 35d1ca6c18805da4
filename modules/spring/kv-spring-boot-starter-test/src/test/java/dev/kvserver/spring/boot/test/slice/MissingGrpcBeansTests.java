package dev.kvserver.spring.boot.test.slice;

import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

import static org.assertj.core.api.Assertions.assertThat;

/** The properties of an application name beans that are not part of the test slice. */
@KvTest(properties = { "kv.server.interceptors.include=security", "kv.server.interceptors.exclude=tenants",
		"kv.server.interceptors.deny.methods=app.Orders/Cancel,etcdserverpb.KV/Compact",
		"kv.server.grpc.services=orders" })
@AutoConfigureTestKv(transport = AutoConfigureTestKv.Transport.RANDOM_PORT)
class MissingGrpcBeansTests {

	@Test
	void sliceStartsWithTheRestOfTheChain(@Autowired InterceptorChain chain) {
		assertThat(chain.names()).containsExactly("testKvFaults", "deny");
	}

}
