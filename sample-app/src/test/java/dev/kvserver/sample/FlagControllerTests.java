package dev.kvserver.sample;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;

import dev.kvserver.api.EtcdError;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code @AutoConfigureTestKv} gives each test an empty store. With {@link TestKv}, a
 * test prepares keys, checks them, and lets calls fail.
 */
@SpringBootTest
@AutoConfigureMockMvc
@AutoConfigureTestKv
class FlagControllerTests {

	@Autowired
	private MockMvcTester mvc;

	@Autowired
	private TestKv kv;

	@Test
	void flagIsStoredAsAKey() {
		assertThat(put("dark-mode", "on")).bodyJson()
			.convertTo(Flag.class)
			.isEqualTo(new Flag("dark-mode", "on", this.kv.revision()));
		assertThat(this.kv).key("flags/dark-mode").hasValue("on");
	}

	@Test
	void onlyFlagsAreListedInTheOrderOfTheirNames() {
		assertThat(this.mvc.get().uri("/api/flags")).hasBodyTextEqualTo("[]");
		long b = this.kv.put("flags/b", "2");
		long a = this.kv.put("flags/a", "1");
		this.kv.putAll(Map.of("flag", "no flag", "flags0", "no flag"));
		assertThat(this.mvc.get().uri("/api/flags")).bodyJson()
			.convertTo(Flag[].class)
			.isEqualTo(new Flag[] { new Flag("a", "1", a), new Flag("b", "2", b) });
	}

	@Test
	void flagIsDeletedOnce() {
		this.kv.put("flags/old", "on");
		assertThat(this.mvc.delete().uri("/api/flags/old")).hasStatus(HttpStatus.NO_CONTENT);
		assertThat(this.kv).key("flags/old").doesNotExist();
		assertThat(this.mvc.delete().uri("/api/flags/old")).hasStatus(HttpStatus.NOT_FOUND);
	}

	@Test
	void nameInTheQueryIsNoPath() {
		this.kv.putAll(Map.of("flags/beta", "on", "flags/w/../beta", "on"));
		assertThat(this.mvc.delete().uri("/api/flags/?name={name}", "w/../beta")).hasStatus(HttpStatus.NO_CONTENT);
		assertThat(this.kv).key("flags/w/../beta").doesNotExist();
		assertThat(this.kv).key("flags/beta").hasValue("on");
	}

	/** The server's time stands still until the test moves it. */
	@Test
	void flagEndsWithItsLease() {
		this.kv.put("flags/sale", "on", this.kv.grantLease(Duration.ofHours(1)));
		assertThat(this.mvc.get().uri("/api/flags/sale")).hasStatusOk();
		this.kv.advance(Duration.ofMinutes(61));
		assertThat(this.mvc.get().uri("/api/flags/sale")).hasStatus(HttpStatus.NOT_FOUND);
	}

	/** {@code KvValues} writes with a transaction. */
	@Test
	void serviceIsUnavailableIfTheStoreIsFull() {
		this.kv.failNext(KvMethod.TXN, EtcdError.NO_SPACE);
		assertThat(put("dark-mode", "on")).hasStatus(HttpStatus.SERVICE_UNAVAILABLE);
		assertThat(this.kv).key("flags/dark-mode").doesNotExist();
	}

	@Test
	void serviceIsUnavailableIfTheServerHasStopped(@Autowired StoreErrors errors) {
		assertThat(errors.rejected(EtcdError.STOPPED.exception()).getStatus()).isEqualTo(503);
	}

	@Test
	void otherMachinesCannotReachTheFlags(@Autowired ServerProperties server) {
		assertThat(server.getAddress()).isNotNull().matches(InetAddress::isLoopbackAddress);
	}

	private MvcTestResult put(String name, String value) {
		return this.mvc.put()
			.uri("/api/flags/{name}", name)
			.contentType(MediaType.TEXT_PLAIN)
			.content(value)
			.exchange();
	}

}
