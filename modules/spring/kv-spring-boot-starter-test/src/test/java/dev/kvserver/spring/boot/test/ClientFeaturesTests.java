package dev.kvserver.spring.boot.test;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

/** How the features on top of a client react to mocks and injected failures. */
@SpringBootTest(classes = ClientFeaturesTests.Application.class)
@AutoConfigureTestKv
@DirtiesContext
class ClientFeaturesTests {

	@Test
	void featureNeedsAClientOfTheBuilder(@Autowired TestKv kv) {
		assertThatIllegalArgumentException().isThrownBy(() -> new KvLocks(mock(KvClient.class)))
			.withMessageContaining("KvClient.builder");
		try (KvClient client = KvClient.builder(kv.store()).build()) {
			assertThat(new KvLocks(client).tryAcquire("a")).isNotNull();
		}
	}

	@Test
	void typedWritesAreTransactions(@Autowired KvClient client, @Autowired TestKv kv) {
		KvValues<String> values = KvValues.of(client, "values/", KvCodec.text());
		values.put("a", "1");
		kv.failNext(KvMethod.TXN, EtcdError.PERMISSION_DENIED);
		assertThatThrownBy(() -> values.put("a", "2")).hasMessageContaining("permission denied");
		kv.failNext(KvMethod.TXN, EtcdError.PERMISSION_DENIED);
		assertThatThrownBy(() -> values.delete("a")).hasMessageContaining("permission denied");
		assertThat(values.get("a")).isEqualTo("1");
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
