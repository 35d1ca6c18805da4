package dev.kvserver.server.internal.store.storage;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Section 2.11 of etcd's contract. The ids were taken from a real etcd. */
class MemberIdentityTests {

	@Test
	void firstMembersHaveTheIdsOfEtcd() {
		List<List<String>> urls = List.of(List.of("http://127.0.0.1:52381"), List.of("http://127.0.0.1:52380"),
				List.of("http://127.0.0.1:52382"));
		assertThat(MemberIdentity.of(urls.get(1), urls, "t"))
			.hasToString("cluster e34e22836f2e4bc0, member 9af054eb5ff0d364");
		assertThat(MemberIdentity.ofFirstMember(urls.get(2), "t")).isEqualTo(0x6425ad9d45ecca7L);
	}

}
