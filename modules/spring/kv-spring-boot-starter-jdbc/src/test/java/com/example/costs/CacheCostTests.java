package com.example.costs;

import java.util.function.Supplier;

import dev.kvserver.spring.cache.KvCacheManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** The round trips and commits of cached methods. */
@Tag("transactions")
@ExtendWith(CountedApplication.Shared.class)
class CacheCostTests {

	private final CountedApplication app;

	private final Titles titles;

	CacheCostTests(CountedApplication app) {
		this.app = app;
		this.titles = app.bean(Titles.class);
	}

	/** Afterwards, the copies are confirmed, however far other tests have moved time. */
	@BeforeEach
	void emptyTheLocalCopies() {
		this.app.bean(KvCacheManager.class).discardLocalState();
		this.titles.local("warm-up", "loaded");
	}

	@Test
	void lockBesideACacheTakesTwoRoundTrips() throws Exception {
		this.app.bean(KvCacheManager.class).getCache("titles").evict("other");
		this.titles.locked(() -> this.titles.local("locked", "first"));
		assertCost(() -> this.titles.locked(() -> this.titles.local("locked", "second")), "first", 2, 2);
	}

	@Test
	void localCacheNeedsNoRoundTrip() throws Exception {
		assertCost(() -> this.titles.local("local", "first"), "first", 0, 0);
		assertCost(() -> this.titles.local("local", "second"), "first", 0, 0);
	}

	@Test
	void onlyTheFirstHitOfASharedValueReadsIt() throws Exception {
		this.titles.shared("hit", "first");
		emptyTheLocalCopies();
		assertCost(() -> this.titles.shared("hit", "second"), "first", 1, 0);
		assertCost(() -> this.titles.shared("hit", "second"), "first", 0, 0);
	}

	@Test
	void sharedMissCommitsAMarkerAndTheValue() throws Exception {
		this.titles.shared("grants the leases", "loaded");
		assertCost(() -> this.titles.shared("miss", "first"), "first", 3, 2);
	}

	private void assertCost(Supplier<String> call, String result, int roundTrips, int commits) throws Exception {
		Cost cost = this.app.count(() -> assertThat(call.get()).isEqualTo(result));
		assertThat(cost.roundTrips()).as("round trips of %s", cost).isEqualTo(roundTrips);
		assertThat(cost.commits()).as("commits of %s", cost).isEqualTo(commits);
	}

}
