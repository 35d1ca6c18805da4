package dev.kvserver.browser;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The history, undo, and the live view. */
class UndoTests {

	private static final Duration HOUR = Duration.ofHours(1);

	@AutoClose
	private final ConsoleServer kv = new ConsoleServer();

	private final KvLocks locks = new KvLocks(this.kv.client, "orders/", HOUR);

	private final Tab tab = new Tab(this.kv.url());

	@AfterEach
	void closeTab() {
		this.tab.close();
	}

	@Test
	void aDeletedPrefixReturnsWithoutItsLocks() throws InterruptedException {
		IntStream.range(0, 1_200).forEach((i) -> this.kv.client.put("orders/" + i, Shop.order(i)));
		Map<ByteString, ByteString> before = this.kv.all("orders/");
		this.locks.acquire("lock");
		this.tab.show("keys?prefix=orders/").loaded("keys").press("Delete");
		expect(this.tab.dialog()).containsText("1,201 keys");
		expect(this.tab.find("button.danger")).isDisabled();
		this.tab.field("to confirm").fill("orders/");
		this.tab.agree("Delete");
		assertThat(this.kv.all("orders/")).isEmpty();
		this.tab.show("history?prefix=orders/").press(this.tab.row("and 1,181 more keys"), "Undo");
		expect(this.tab.dialog()).containsText("This creates 1,200 keys");
		expect(this.tab.dialog()).containsText("It skips 1 key");
		expect(this.tab.dialog().locator("summary").first()).containsText("orders/lock");
		expect(this.tab.dialog()).containsText("it is not atomic");
		this.tab.agree("Undo");
		assertThat(this.kv.all("orders/")).isEqualTo(before);
	}

	@Test
	void expiringValuesReturnAndALockKeepsItsHolder() throws InterruptedException {
		KvValues<String> orders = KvValues.of(this.kv.client, "orders/", KvCodec.text());
		orders.put("deleted", "1", HOUR);
		orders.put("revoked", "2", HOUR.multipliedBy(2));
		for (String key : List.of("orders/plain", "orders/ended", "orders/ending")) {
			this.kv.client.put(key, ByteString.EMPTY, this.kv.client.lease(HOUR, (lost) -> {
			}));
		}
		List<String> returning = List.of("orders/deleted", "orders/revoked", "orders/plain");
		List<Long> leases = returning.stream().map(this::lease).toList();
		long ending = lease("orders/ending");
		KvOwnership first = this.locks.acquire("lock");
		first.close();
		List.of("orders/revoked", "orders/ended").forEach((key) -> this.kv.client.revokeAsync(lease(key)).join());
		this.kv.client.deleteAll("orders/");
		KvOwnership second = new KvLocks(this.kv.client, "orders/", HOUR).acquire("lock");
		this.tab.mayFail("kv/txn").show("keys?prefix=orders/&revision=" + first.token()).press("Return to this state");
		expect(this.tab.dialog()).containsText("This creates 4 keys");
		expect(this.tab.dialog().locator("summary small"))
			.containsText(new String[] { "expired", "lock or election", "lock or election" });
		this.kv.client.revokeAsync(ending).join();
		this.tab.agree("Return");
		expect(this.tab.find(".toasts")).containsText("3 keys written. 1 key expired meanwhile.");
		assertThat(returning.stream().map(this::lease)).isEqualTo(leases);
		assertThat(this.kv.server.store().leaseKeepAlive(lease("orders/revoked")).join().getTTL()).isBetween(7_000L,
				7_202L);
		assertThat(this.kv.client.getAll("orders/lock/")).extracting(KvEntry::createRevision)
			.containsExactly(second.token());
	}

	private long lease(String key) {
		return requireNonNull(this.kv.client.get(key)).lease();
	}

	@Test
	void restoreCanBeLimitedToMissingKeys() {
		this.kv.client.put("a", "old");
		long revision = this.kv.client.put("b", "old");
		this.kv.client.delete("a");
		List.of("b", "c").forEach((key) -> this.kv.client.put(key, "new"));
		this.tab.show("keys?revision=" + revision).press("Return to this state");
		expect(this.tab.dialog()).containsText("deletes 1 key");
		this.tab.field("Only missing keys").press("Enter");
		this.tab.field("Only missing keys").check();
		expect(this.tab.dialog()).containsText("It skips 2 keys");
		this.tab.agree("Return");
		assertThat(Stream.of("a", "b", "c").map(this.kv::get)).containsExactly("old", "new", "new");
	}

	/** More than one page of values, and more than one transaction of operations. */
	@Test
	void keysOfTheV2ApiReturnInOneRevisionWithTheirDescriptions() {
		this.kv.client.put("/v2/", "");
		IntStream.range(0, 70)
			.forEach((i) -> this.kv.client.txn(TxnRequest.newBuilder()
				.addSuccess(Shop.put("/v2/" + i, "x".repeat(16_000)))
				.addSuccess(Shop.put("/v2/" + i + "\0.meta", "{\"time\":1,\"ttl\":-1,\"refresh\":false}"))
				.build()));
		Map<ByteString, ByteString> before = this.kv.all("/v2/");
		this.kv.client.deleteAll("/v2/");
		this.tab.show("history").press(this.tab.row("more keys"), "Undo");
		expect(this.tab.dialog()).containsText("This creates 71 keys");
		this.tab.agree("Undo");
		assertThat(this.kv.all("/v2/")).isEqualTo(before);
		IntStream.range(0, 70)
			.forEach((i) -> assertThat(requireNonNull(this.kv.client.get("/v2/" + i + "\0.meta")).modRevision())
				.isEqualTo(requireNonNull(this.kv.client.get("/v2/" + i)).modRevision()));
	}

	@Test
	void undoOfATransactionLeavesLaterChanges() {
		List.of("a", "b").forEach((key) -> this.kv.client.put(key, "old"));
		this.kv.client.txn(TxnRequest.newBuilder()
			.addAllSuccess(Stream.of("a", "b", "c").map((key) -> Shop.put(key, "new")).toList())
			.build());
		long later = this.kv.client.put("b", "later");
		this.tab.show("history").press(this.tab.row(Long.toString(later - 1)), "Undo");
		expect(this.tab.dialog()).containsText("changed again later");
		this.tab.agree("Undo");
		assertThat(Stream.of("a", "b", "c").map(this.kv::get)).containsExactly("old", "later", null);
		assertThat(this.kv.revision()).isEqualTo(later + 1);
	}

	@Test
	void undoStopsIfAKeyChangesAfterThePreview() {
		this.kv.client.put("a", "1");
		this.tab.show("history").press("Undo");
		expect(this.tab.dialog()).containsText("deletes 1");
		this.kv.client.put("a", "2");
		this.tab.press("Undo");
		expect(this.tab.dialog()).containsText("Someone else has changed a key");
		assertThat(this.kv.get("a")).isEqualTo("2");
	}

	@Test
	void versionsAndDeletedKeysCanBeRestored() {
		String one = "Revision " + this.kv.client.put("a", "one");
		String two = "Revision " + this.kv.client.put("a", "two");
		this.kv.client.delete("a");
		this.tab.show("history?view=deleted").press("Restore");
		this.tab.agree("Restore");
		expect(this.tab.main()).containsText("No deleted keys");
		this.tab.show("keys?key=a&view=versions");
		expect(this.tab.find(".version .badge")).hasText(new String[] { "created", "deleted", "changed", "created" });
		expect(this.tab.row(two)).containsText(Pattern.compile("\\d\\d:\\d\\d"));
		this.tab.row(two).locator("summary").click();
		expect(this.tab.row(two).locator("del, ins")).hasText(new String[] { "one", "two" });
		this.tab.press(this.tab.row(one), "Restore");
		this.tab.agree("Restore");
		assertThat(this.kv.get("a")).isEqualTo("one");
	}

	@Test
	void anEmptyFolderLeadsToTheUndoOfItsDeletion() {
		List.of("app/a", "app/b").forEach((key) -> this.kv.client.put(key, "1"));
		for (String prefix : List.of("app/", "")) {
			this.tab.show("keys?prefix=" + prefix).press("Delete");
			this.tab.field("to confirm").fill(prefix.isEmpty() ? "all keys" : prefix);
			this.tab.agree("Delete");
			this.tab.find(".empty a").click();
			this.tab.press(this.tab.find(".transaction").first(), "Undo");
			this.tab.agree("Undo");
			assertThat(this.kv.all("app/")).hasSize(2);
		}
	}

	@Test
	void theTreeOfAnEarlierRevisionCanBeReturnedTo() {
		long revision = this.kv.client.put("app/old", "1");
		this.kv.client.delete("app/old");
		List.of("app/new", "other").forEach((key) -> this.kv.client.put(key, "2"));
		expect(this.tab.show("keys?revision=2e0").main()).containsText("A revision is a number");
		expect(this.tab.mayFail("inspect/children").show("keys?revision=1,000").main())
			.containsText("This revision is not in the history");
		expect(this.tab.main()).not().containsText("This is the store");
		this.tab.show("keys?prefix=app/").enter("Revision", " " + revision);
		expect(this.tab.find(".tree .name")).hasText(new String[] { "All keys", "app/", "old" });
		this.tab.press("Return to this state");
		this.tab.agree("Return");
		assertThat(Stream.of("app/old", "app/new", "other").map(this.kv::get)).containsExactly("1", null, "2");
	}

	@Test
	void historyOffersNewerChangesOfItsPrefix() {
		this.kv.client.put("app/a", "1");
		for (String view : List.of("", "deleted")) {
			this.tab.show("overview").loaded("overview").show("history?prefix=app/&view=" + view).loaded("history");
			expect(this.tab.find(".revision b")).hasText(Long.toString(this.kv.client.put("other", "1")));
			expect(this.tab.main()).not().containsText("newer changes");
			this.kv.client.put("app/b" + view, "1");
			this.kv.client.delete("app/b" + view);
			expect(this.tab.main()).containsText("There are newer changes");
			expect(this.tab.row("app/b" + view)).hasCount(0);
			this.tab.press("Refresh");
			expect(this.tab.row("app/b" + view).first()).isVisible();
			expect(this.tab.main()).not().containsText("newer changes");
		}
	}

	@Test
	void historyIsCompactedWhileItIsShown() {
		long[] revisions = IntStream.range(0, 5).mapToLong((i) -> this.kv.client.put("a", "value " + i)).toArray();
		long kept = revisions[3];
		expect(this.tab.show("overview").find(".tiles")).containsText("never compacted");
		try (Tab tree = new Tab(this.kv.url()).mayFail("inspect/children")) {
			expect(tree.show("keys?revision=" + revisions[0]).main()).containsText("value 0");
			expect(this.tab.show("history").find(".transaction")).hasCount(5);
			expect(this.tab.main()).containsText("The history is complete");
			this.kv.server.admin().compact(kept);
			expect(tree.main()).containsText("This revision is not in the history, which begins at revision " + kept);
			tree.find("a:has-text('Show the present')").click();
			expect(tree.main()).containsText("value 4");
		}
		expect(this.tab.find(".transaction")).hasCount(1);
		expect(this.tab.main()).containsText("The history begins at revision " + kept);
		this.tab.show("keys?key=a&view=versions").row("Revision " + kept).locator("summary").click();
		expect(this.tab.row("Revision " + kept)).containsText("value 3");
	}

	@Test
	void liveGroupsChangesByTransactionAndMissesNoneInAPause() {
		expect(this.tab.show("live?prefix=app/").main()).containsText("Waiting for changes");
		this.kv.client.put("other", "0");
		this.kv.client.txn(TxnRequest.newBuilder()
			.addSuccess(Shop.put("app/a", "1"))
			.addSuccess(Shop.put("app/token", "s3cr3t"))
			.build());
		expect(this.tab.find(".transaction .change")).hasCount(2);
		expect(this.tab.find(".transaction")).not().containsText("s3cr3t");
		this.tab.press("Pause");
		Waiting.await("the end of the watch").until(() -> this.kv.server.status().watches().watchers() == 0);
		this.kv.client.delete("app/a");
		this.tab.press("Continue");
		expect(this.tab.find(".transaction .badge")).hasText(new String[] { "deleted", "created", "created" });
		expect(this.tab.find(".when small").first()).isEmpty();
		this.tab.press("Pause");
		Waiting.await("the end of the watch").until(() -> this.kv.server.status().watches().watchers() == 0);
		this.kv.client.put("app/compacted", "1");
		this.kv.server.admin().compact(this.kv.client.put("app/kept", "1"));
		this.tab.press("Continue");
		expect(this.tab.find(".change a")).hasText(new String[] { "app/kept" });
		expect(this.tab.main()).containsText("the list has begun again");
		this.kv.client.put("app/now", "1");
		expect(this.tab.row("app/now").locator(".when small")).not().isEmpty();
		this.tab.show("keys").loaded("keys");
		Waiting.await("the end of the watch").until(() -> this.kv.server.status().watches().watchers() == 0);
	}

}
