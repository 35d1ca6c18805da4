package dev.kvserver.server.internal.store.auth;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SimpleTokensTests {

	private final SimpleTokens tokens = new SimpleTokens(5, 100);

	@Test
	void aTokenIsItsRandomPartAndItsIndex() {
		assertThat(login("alice", "abcdefghijklmnop", 17)).isEqualTo("abcdefghijklmnop.17");
		assertThat(this.tokens.find("abcdefghijklmnop.17", AuthState.EMPTY.withRevision(9)))
			.isEqualTo(new AuthInfo("alice", 9));
	}

	@Test
	void unknownTokensAreInvalid() {
		login("alice", "abcdefghijklmnop", 17);
		assertThat(this.tokens.find("abcdefghijklmnop.18", AuthState.EMPTY.withRevision(9))).isNull();
		assertThat(this.tokens.find("abcdefghijklmnop", AuthState.EMPTY.withRevision(9))).isNull();
		assertThat(this.tokens.find("", AuthState.EMPTY.withRevision(9))).isNull();
	}

	@Test
	void anUnusedTokenExpires() {
		String token = login("alice", "a", 1);
		ticks(5);
		assertThat(this.tokens.find(token, AuthState.EMPTY)).isNotNull();
		ticks(5);
		assertThat(this.tokens.find(token, AuthState.EMPTY)).isNotNull();
		ticks(6);
		assertThat(this.tokens.find(token, AuthState.EMPTY)).isNull();
		assertThat(this.tokens.count()).isZero();
	}

	@Test
	void onlyTheTokensOfAnInvalidatedUserBecomeInvalid() {
		String first = login("alice", "a", 1);
		String second = login("alice", "b", 2);
		String other = login("bob", "c", 3);
		this.tokens.invalidate("alice");
		assertThat(this.tokens.find(first, AuthState.EMPTY)).isNull();
		assertThat(this.tokens.find(second, AuthState.EMPTY)).isNull();
		assertThat(this.tokens.find(other, AuthState.EMPTY)).isNotNull();
		this.tokens.invalidateAll();
		assertThat(this.tokens.find(other, AuthState.EMPTY)).isNull();
	}

	/** However many tokens were issued and have expired since. */
	@Test
	void aTokenInUseStaysValid() {
		String token = login("alice", "a", 1);
		for (int i = 2; i < 1_000; i++) {
			login("bob", "b", i);
			this.tokens.invalidate("bob");
		}
		assertThat(this.tokens.find(token, AuthState.EMPTY)).isNotNull();
	}

	@Test
	void tooManyTokensInvalidateTheOldest() {
		String first = login("alice", "a", 1);
		for (int i = 2; i <= 101; i++) {
			login("alice", "a", i);
		}
		assertThat(this.tokens.find(first, AuthState.EMPTY)).isNull();
		assertThat(this.tokens.find("a.2", AuthState.EMPTY)).isNotNull();
		assertThat(this.tokens.count()).isEqualTo(100);
	}

	private String login(String user, String random, long index) {
		return this.tokens.issue(user, AuthState.EMPTY, this.tokens.login(user, random, index));
	}

	private void ticks(int count) {
		for (int i = 0; i < count; i++) {
			this.tokens.tick();
		}
	}

}
