package dev.kvserver.spring.boot.test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestKv(members = 3)
@Tag("integration")
class AutoConfigureTestKvMembersTests {

	@Autowired
	private KvTestCluster cluster;

	@Autowired
	private KvClient client;

	@BeforeEach
	void allMembersRunAndAreEmpty() {
		assertThat(this.client.getAll("")).extracting(KvEntry::keyText).doesNotContain("written");
		assertThat(this.cluster.endpoints()).hasSize(3);
		for (int i = 0; i < 3; i++) {
			assertThat(this.cluster.server(i).health().up()).isTrue();
		}
	}

	@Test
	void clientContinuesWhenTheLeaderStops() {
		KvValues.of(this.client, "", KvCodec.text()).encrypted().put("written", "1");
		this.cluster.stop(this.cluster.leader());
		this.cluster.leader();
		assertThat(this.client.getAll("written")).hasSize(1);
	}

	@Test
	void revisionsComeFromTheClock() {
		assertThat(this.client.put("written", "1")).isGreaterThan(Integer.MAX_VALUE);
	}

	@Test
	void anotherMemberLeadsWhileTheLeaderIsIsolated() {
		this.client.put("written", "1");
		int first = this.cluster.leader();
		this.cluster.isolate(first);
		assertThat(this.cluster.leader()).isNotEqualTo(first);
		this.cluster.heal();
		int last = this.cluster.leader();
		assertThat(this.cluster.server(first).status().leaderId())
			.isEqualTo(this.cluster.server(last).status().memberId());
	}

	@Test
	@KvData("flags.json")
	void dataIsLoaded(@Autowired ObjectProvider<KvServer> servers) {
		this.client.put("written", "1");
		assertThat(this.client.getAll("")).hasSizeGreaterThan(1);
		assertThat(servers.stream()).isEmpty();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
