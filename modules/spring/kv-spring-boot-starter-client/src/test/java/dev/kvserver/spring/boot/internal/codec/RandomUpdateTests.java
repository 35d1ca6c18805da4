package dev.kvserver.spring.boot.internal.codec;

import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random updates of collections that another program has written, in its own order and
 * spelling. {@code -Dkv.seed} selects other updates.
 */
class RandomUpdateTests {

	private static final int UPDATES = 400;

	private final long seed = Long.getLong("kv.seed", 1);

	private final SplittableRandom random = new SplittableRandom(this.seed);

	@SuppressWarnings("unchecked")
	private final KvCodec<Agenda> codec = (KvCodec<Agenda>) JsonCodec.codecs(JsonMapper::shared, List.of())
		.apply(Agenda.class);

	/** The unknown property of each element that has one, also after an edit. */
	private final Map<Item, Integer> tokens = new HashMap<>();

	/** Whether the update may have edited or replaced an element without an id. */
	private boolean doubtful;

	private int serial;

	@Test
	void withoutUnknownPropertiesAnUpdateStoresWhatAPutStores() {
		for (int round = 0; round < UPDATES; round++) {
			ByteString stored = stored(false);
			Agenda current = this.codec.decode(stored);
			Agenda next = change(current);
			ByteString updated = this.codec.encoderForUpdate(stored, current).apply(next);
			assertThat(this.codec.decode(updated)).as(describe(stored, next)).isEqualTo(next);
		}
	}

	@Test
	void unknownPropertyStaysWithItsElement() {
		int refused = 0;
		for (int round = 0; round < UPDATES; round++) {
			ByteString stored = stored(true);
			Agenda current = this.codec.decode(stored);
			Agenda next = change(current);
			ByteString updated;
			try {
				updated = this.codec.encoderForUpdate(stored, current).apply(next);
			}
			catch (IllegalArgumentException ex) {
				assertThat(ex).as(describe(stored, next)).hasMessageContaining("changes or replaces");
				assertThat(this.doubtful).as(describe(stored, next)).isTrue();
				refused++;
				continue;
			}
			assertThat(this.codec.decode(updated)).as(describe(stored, next)).isEqualTo(next);
			for (String name : List.of("list", "set", "sorted")) {
				for (JsonNode element : JsonMapper.shared().readTree(updated.toByteArray()).get(name)) {
					Item item = JsonMapper.shared().treeToValue(element, Item.class);
					assertThat(element.path("token").asInt(0)).as(describe(stored, next))
						.isEqualTo(this.tokens.getOrDefault(item, 0));
				}
			}
		}
		assertThat(refused).isBetween(1, UPDATES / 2);
	}

	private String describe(ByteString stored, Agenda next) {
		return "seed " + this.seed + ": " + stored.toStringUtf8() + " updated to " + next;
	}

	private ByteString stored(boolean unknown) {
		this.tokens.clear();
		return ByteString.copyFromUtf8("{'version':1,'list':%s,'set':%s,'sorted':%s}"
			.formatted(elements(unknown), elements(unknown), elements(unknown))
			.replace('\'', '"'));
	}

	private String elements(boolean unknown) {
		List<Item> items = Stream.generate(this::item).limit(this.random.nextInt(5)).collect(Collectors.toList());
		if (!unknown && !items.isEmpty() && this.random.nextBoolean()) {
			items.add(items.getFirst());
		}
		Collections.shuffle(items, this.random);
		List<String> elements = new ArrayList<>();
		for (Item item : items) {
			String json = "{%s'at':'%s','opens':'%s','size':'%s','%s':'%s'".formatted(
					(item.id() != null) ? "'id':" + item.id() + "," : either("", "'id':null,"),
					item.at().toString().replace("Z", either("Z", ".000Z")), item.opens() + either("", ":00"),
					either("LARGE", "BIG"), either("title", "label"), item.title());
			if (unknown && this.random.nextBoolean()) {
				this.tokens.put(item, ++this.serial);
				json += ",'token':" + this.serial;
			}
			elements.add(json + "}");
		}
		return elements.toString();
	}

	/** Elements are alike in all but their time. */
	private Item item() {
		int number = ++this.serial;
		return new Item(this.random.nextBoolean() ? number : null, Instant.ofEpochSecond(number), LocalTime.of(9, 0),
				Size.LARGE, either("a", "b"));
	}

	private String either(String one, String other) {
		return this.random.nextBoolean() ? one : other;
	}

	private Agenda change(Agenda agenda) {
		this.doubtful = false;
		return new Agenda(this.random.nextInt(2), change(agenda.list()),
				new HashSet<>(change(List.copyOf(agenda.set()))), change(agenda.sorted()));
	}

	private List<Item> change(List<Item> before) {
		List<Item> items = new ArrayList<>(before);
		boolean added = false;
		boolean removed = false;
		for (int steps = this.random.nextInt(4); steps > 0; steps--) {
			int index = this.random.nextInt(Math.max(1, items.size()));
			switch (items.isEmpty() ? 0 : this.random.nextInt(5)) {
				case 0 -> {
					items.add(this.random.nextInt(items.size() + 1), item());
					added = true;
				}
				case 1 -> removed |= items.remove(index).id() == null;
				case 2 -> Collections.shuffle(items, this.random);
				case 3 -> {
					removed |= items.set(index, item()).id() == null;
					added = true;
				}
				default -> {
					Item old = items.get(index);
					Item edited = new Item(old.id(), old.at(), old.opens(), old.size(), old.title() + "!");
					items.set(index, edited);
					this.doubtful |= old.id() == null;
					this.tokens.put(edited, this.tokens.getOrDefault(old, 0));
				}
			}
		}
		this.doubtful |= added && removed;
		return items;
	}

	enum Size {

		@JsonAlias("BIG")
		LARGE

	}

	@JsonInclude(JsonInclude.Include.NON_NULL)
	record Item(@Nullable Integer id, Instant at, LocalTime opens, Size size, @JsonAlias("label") String title) {
	}

	record Agenda(int version, List<Item> list, Set<Item> set, List<Item> sorted) {

		Agenda {
			set = Set.copyOf(set);
			sorted = sorted.stream().sorted(Comparator.comparing(Item::at).thenComparing(Item::title)).toList();
		}

	}

}
