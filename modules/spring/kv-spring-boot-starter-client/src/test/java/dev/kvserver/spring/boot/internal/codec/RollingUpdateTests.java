package dev.kvserver.spring.boot.internal.codec;

import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.annotation.JsonDeserialize;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** An older class updates the values that a newer one has written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RollingUpdateTests {

	private static final String LINES = "{'lines':[{'sku':'a','count':1,'x':1},{'sku':'b','count':1,'x':2}]}";

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final KvTemplate kv;

	private final KvValues<String> texts;

	RollingUpdateTests() {
		TestPropertyValues
			.of("kv.client.request-timeout=1m", "kv.encryption.secret=0123456789abcdefghijklmnopqrstuvwxyz")
			.applyTo(this.context);
		this.context.register(InMemoryServer.class, KvClientAutoConfiguration.class, KvTemplateAutoConfiguration.class);
		this.context.refresh();
		this.kv = this.context.getBean(KvTemplate.class);
		this.texts = KvValues.of(this.kv.client(), "", KvCodec.text());
	}

	@AfterAll
	void close() {
		this.context.close();
	}

	@Test
	void eachKindOfUpdateKeepsUnknownPropertiesAndPutDropsThem() {
		String unknown = ",'x':{'price':1.50,'zero':-0.0,'none':null,'all':[true,'\\n']}}";
		UnaryOperator<@Nullable Line> addOne = (line) -> new Line("a", requireNonNull(line).count() + 1);
		for (boolean encrypted : List.of(false, true)) {
			KvValues<String> json = encrypted ? this.texts.encrypted() : this.texts;
			KvValues<Line> lines = encrypted ? this.kv.values("", Line.class).encrypted()
					: this.kv.values("", Line.class);
			long revision = json.put("a", quoted("{ 'sku':'a', 'count':1" + unknown));
			lines.update("a", (line) -> line);
			assertThat(requireNonNull(json.entry("a")).entry().modRevision()).isEqualTo(revision);
			lines.update("a", addOne);
			lines.updateAsync("a", addOne).join();
			this.kv.atomically((tx) -> {
				tx.update(lines, "a", addOne);
				return tx.update(lines, "a", addOne);
			});
			assertThat(json.get("a")).isEqualTo(quoted("{'sku':'a','count':5" + unknown));
			lines.put("a", new Line("a", 1));
			assertThat(json.get("a")).isEqualTo(quoted("{'sku':'a','count':1}"));
		}
	}

	@Test
	void elementsKeepTheirOwnProperties() {
		assertThat(updateLines(LINES, new Line("b", 1), new Line("a", 1)))
			.isEqualTo("{'lines':[{'sku':'b','count':1,'x':2},{'sku':'a','count':1,'x':1}]}");
		assertThat(updateLines(LINES, new Line("b", 1), new Line("a", 1), new Line("b", 1)))
			.isEqualTo("{'lines':[{'sku':'b','count':1},{'sku':'a','count':1,'x':1},{'sku':'b','count':1,'x':2}]}");
	}

	@Test
	void elementThatMayHaveBeenEditedIsRefusedWhereverTheNewOneStands() {
		Line a = new Line("a", 1);
		Line b = new Line("b", 1);
		for (List<Line> lines : List.of(List.of(b, new Line("a", 2)), List.of(new Line("a", 2), b),
				List.of(new Line("b", 2), a), List.of(a, new Line("b", 2)))) {
			assertThatIllegalArgumentException().isThrownBy(() -> update(LINES, Order.class, (_) -> new Order(lines)))
				.withMessageContainingAll("'x'", Line.class.getName(), "@JsonIgnoreProperties");
			assertThat(this.texts.get("a")).isEqualTo(quoted(LINES));
		}
	}

	@Test
	void propertyThatTheClassIgnoresByNameNeverCausesARefusal() {
		String stored = "{'all':[{'points':1,'old':1},{'points':2,'old':2},{'points':2,'old':3}]}";
		UnaryOperator<Scores> raise = (_) -> new Scores(List.of(new Score(2), new Score(3)));
		assertThat(update(stored, Scores.class, raise)).isEqualTo("{'all':[{'points':2,'old':2},{'points':3}]}");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> update(stored.replace("'old':1", "'old':1,'x':1"), Scores.class, raise))
			.withMessageContaining("'x'");
	}

	@Test
	void valueOnlyGetsAnotherIdIfItLosesNothing() {
		String draft = "{'id':0,'name':'a','x':1}";
		assertThatIllegalArgumentException().isThrownBy(() -> update(draft, Person.class, (_) -> new Person(2, "a")))
			.withMessageContainingAll("'x'", Person.class.getName(), "use put");
		assertThat(this.texts.get("a")).isEqualTo(quoted(draft));
		assertThat(update("{'id':0,'name':'a','x':null}", Person.class, (_) -> new Person(2, "a")))
			.isEqualTo("{'id':2,'name':'a'}");
		assertThat(update("{'name':'a','x':1}", Person.class, (_) -> new Person(2, "a")))
			.isEqualTo("{'id':2,'name':'a','x':1}");
	}

	@Test
	void fieldWithAnotherIdIsReplacedAsAWhole() {
		assertThat(update("{'owner':{'id':1,'name':'a','x':1},'y':1}", Car.class, (_) -> new Car(new Person(2, "b"))))
			.isEqualTo("{'owner':{'id':2,'name':'b'},'y':1}");
	}

	@Test
	void entriesOfAMapKeepTheirPropertiesWhateverTheirKeysAre() {
		assertThat(update("{'lines':{'id':{'sku':'a','count':1,'x':1}}}", Stock.class,
				(_) -> new Stock(Map.of("id", new Line("b", 2)), null)))
			.isEqualTo("{'lines':{'id':{'sku':'b','count':2,'x':1}}}");
	}

	@Test
	void newCardNeverGetsTheTokenOfASimilarOne() {
		String stored = "{'cards':[{'brand':'visa','number':'1111','token':'t'}]}";
		Wallet replaced = new Wallet(List.of(new Card("visa", "2222")));
		assertThatIllegalArgumentException().isThrownBy(() -> update(stored, Wallet.class, (_) -> replaced))
			.withMessageContainingAll("separate updates", "'id'", "put");
		assertThat(this.texts.get("a")).isEqualTo(quoted(stored));
		String removed = update(stored, Wallet.class, (_) -> new Wallet(List.of()));
		assertThat(update(removed, Wallet.class, (_) -> replaced))
			.isEqualTo("{'cards':[{'brand':'visa','number':'2222'}]}");
	}

	@Test
	void elementWithoutUnknownPropertiesCanBeReplaced() {
		assertThat(updateLines("{'lines':[{'sku':'a','count':1,'none':null},{'sku':'b','count':1,'x':2}],'x':1}",
				new Line("c", 1), new Line("b", 1)))
			.isEqualTo("{'lines':[{'sku':'c','count':1},{'sku':'b','count':1,'x':2}],'x':1}");
	}

	@Test
	void idTellsAChangeFromAReplacement() {
		assertThat(update("{'all':[{'id':1,'name':'a','x':1},{'id':2,'name':'b','x':2}]}", People.class,
				(_) -> new People(List.of(new Person(1, "c"), new Person(3, "b")))))
			.isEqualTo("{'all':[{'id':1,'name':'c','x':1},{'id':3,'name':'b'}]}");
		String team = "{'lead':{'id':1,'name':'a','x':1}}";
		assertThat(update(team, Team.class, (_) -> new Team(new Person(1, "b"))))
			.isEqualTo("{'lead':{'id':1,'name':'b','x':1}}");
		assertThat(update(team, Team.class, (_) -> new Team(new Person(2, "a"))))
			.isEqualTo("{'lead':{'id':2,'name':'a'}}");
	}

	@Test
	void idThatIsRepeatedOrWasNeverStoredIdentifiesNothing() {
		for (String stored : List.of("{'all':[{'name':'a','x':1}]}",
				"{'all':[{'id':0,'name':'a','x':1},{'id':0,'name':'b','x':2}]}")) {
			assertThatIllegalArgumentException()
				.isThrownBy(() -> update(stored, People.class, (_) -> new People(List.of(new Person(0, "c")))));
		}
	}

	@Test
	void oneOfTwoEqualElementsIsOnlyRemovedIfItDoesNotMatterWhich() {
		String stored = "{'lines':[{'sku':'a','count':1,'x':1},{'sku':'a','count':1,'x':2}]}";
		assertThatIllegalArgumentException().isThrownBy(() -> updateLines(stored, new Line("a", 1)))
			.withMessageContaining("equal elements");
		assertThat(updateLines(stored)).isEqualTo("{'lines':[]}");
		assertThat(updateLines(stored.replace("2", "1"), new Line("a", 1)))
			.isEqualTo("{'lines':[{'sku':'a','count':1,'x':1}]}");
	}

	@Test
	void listWithAnotherSpellingStaysAsItIsStored() {
		String slots = "'slots':[{'at':'2030-01-01T09:00:00.000Z'},{'opens':'09:00'},{'size':'BIG'},{'size':'BIG'}]}";
		assertThat(update("{'name':'a'," + slots, Plan.class, (plan) -> new Plan("b", plan.slots())))
			.isEqualTo("{'name':'b'," + slots);
	}

	@Test
	void keyWithAnotherSpellingIsNoUnknownProperty() {
		String stored = "{'lines':{'BIG':{'sku':'a','count':1,'x':1}}}";
		assertThat(update(stored, Sizes.class, (_) -> new Sizes(Map.of(Size.LARGE, new Line("a", 2)))))
			.isEqualTo("{'lines':{'BIG':{'sku':'a','count':2,'x':1}}}");
		assertThat(update(stored, Sizes.class, (_) -> new Sizes(Map.of()))).isEqualTo("{'lines':{}}");
	}

	@Test
	void renamedListKeepsThePropertiesOfItsElements() {
		assertThat(updateLines(LINES.replace("lines", "items"), new Line("b", 1)))
			.isEqualTo("{'lines':[{'sku':'b','count':1,'x':2}]}");
	}

	@Test
	void classThatRejectsASingleElementOnlyFailsIfPropertiesWouldBeLost() {
		String stored = "{'ends':[{'opens':'09:00'},{'opens':'10:00'}]}";
		UnaryOperator<Span> swap = (span) -> new Span(span.ends().reversed());
		assertThat(update(stored, Span.class, swap)).isEqualTo("{'ends':[{'opens':'10:00:00'},{'opens':'09:00:00'}]}");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> update(stored.replace("'}", "','x':1}"), Span.class, swap));
		assertThat(update("{'ends':[{'size':'LARGE','x':1},{'x':2}]}", Span.class, swap))
			.isEqualTo("{'ends':[{'x':2},{'size':'LARGE','x':1}]}");
	}

	@Test
	void whatTheUpdateRemovesStaysRemoved() {
		assertThat(
				update("{'lines':{'a':{'sku':'a','count':1,'x':1},'b':{'sku':'b','count':1,'x':2}},'note':'n','x':3}",
						Stock.class, (stock) -> new Stock(Map.of("b", new Line("b", 2)), null)))
			.isEqualTo("{'lines':{'b':{'sku':'b','count':2,'x':2}},'x':3}");
		assertThat(update("{'remark':'n','x':1}", Stock.class, (stock) -> new Stock(null, null))).isEqualTo("{'x':1}");
		assertThat(update("{'remark':'n','x':1}", Stock.class, (_) -> new Stock(null, "m")))
			.isEqualTo("{'note':'m','x':1}");
		assertThat(update("{'@type':'Circle','radius':1,'x':1}", Shape.class, (circle) -> new Square(2)))
			.isEqualTo("{'@type':'Square','side':2}");
		assertThat(update("{'@type':'Circle','radius':1,'x':1}", Shape.class, (_) -> new Ring(1)))
			.isEqualTo("{'@type':'Ring','radius':1}");
	}

	@Test
	void aliasesAndTypeIdsOfOtherClassesMeanNothing() {
		assertThat(update("{'title':'a'}", Book.class, (_) -> new Book("b"))).isEqualTo("{'name':'b'}");
		assertThat(update("{'id':1,'name':'a','title':'Dr'}", Person.class, (_) -> new Person(1, "b")))
			.isEqualTo("{'id':1,'name':'b','title':'Dr'}");
		String visa = "{'type':'Visa','number':'1','token':'t'}";
		assertThat(update(visa, Payment.class, (_) -> new Iban("2"))).isEqualTo("{'type':'Iban','number':'2'}");
		assertThat(update(visa, Payment.class, (_) -> new Visa("2"))).isEqualTo(visa.replace("1", "2"));
		assertThat(update("{'type':'bug','x':1}", Ticket.class, (_) -> new Ticket("task", true)))
			.isEqualTo("{'type':'task','done':true,'x':1}");
	}

	@Test
	void propertyThatTheClassLeavesOutIsStillKnown() {
		assertThat(update("{'all':[{'type':'bug','done':false}]}", Tickets.class,
				(_) -> new Tickets(List.of(new Ticket("bug", true)))))
			.isEqualTo("{'all':[{'type':'bug','done':true}]}");
		assertThat(update("{'remark':null}", Stock.class, (_) -> new Stock(null, "m"))).isEqualTo("{'note':'m'}");
	}

	@Test
	void aliasesOfBuildersAndUnwrappedObjectsAreKnown() {
		assertThat(update("{'title':'a','x':1}", Shelf.class, (_) -> new Shelf(new Book("b"))))
			.isEqualTo("{'name':'b','x':1}");
		assertThat(update("{'title':'a','x':1}", Film.class, (_) -> new Film("b"))).isEqualTo("{'name':'b','x':1}");
	}

	@Test
	void workGrowsWithTheNumberOfElements() {
		int size = 30;
		String readings = IntStream.range(0, size).mapToObj("{'value':%d,'x':1}"::formatted).toList().toString();
		String days = IntStream.range(0, size)
			.mapToObj((day) -> "'" + day + "':" + readings)
			.collect(Collectors.joining(",", "{'days':{", "}}"));
		Reading.created.set(0);
		String updated = update(days, Readings.class, (all) -> {
			all.days().values().forEach(List::removeFirst);
			return all;
		});
		assertThat(StringUtils.countOccurrencesOf(updated, "'x'")).isEqualTo(size * (size - 1));
		assertThat(Reading.created).hasValueLessThan(20 * size * size);
	}

	@Test
	void changeInPlaceKeepsAnUnknownConstantAndAllDigits() {
		assertThat(update("{'rate':0.12345678901234567891,'state':'NEWER','tags':[]}", Job.class, (job) -> {
			job.tags.add("a");
			return job;
		})).isEqualTo("{'rate':0.12345678901234567891,'state':'NEWER','tags':['a']}");
	}

	private String updateLines(String stored, Line... lines) {
		return update(stored, Order.class, (order) -> new Order(List.of(lines)));
	}

	private <T> String update(String stored, Class<T> type, UnaryOperator<T> function) {
		this.texts.put("a", quoted(stored));
		this.kv.values("", type).update("a", (old) -> function.apply(requireNonNull(old)));
		return requireNonNull(this.texts.get("a")).replace('"', '\'');
	}

	private static String quoted(String json) {
		return json.replace('\'', '"');
	}

	@JsonIgnoreProperties(ignoreUnknown = true)
	record Line(String sku, int count) {
	}

	record Order(@JsonAlias("items") List<Line> lines) {
	}

	@JsonIgnoreProperties("old")
	record Score(int points) {
	}

	record Scores(List<Score> all) {
	}

	record Card(String brand, String number) {
	}

	record Wallet(List<Card> cards) {
	}

	enum Size {

		@JsonAlias("BIG")
		LARGE

	}

	record Sizes(Map<Size, Line> lines) {
	}

	@JsonInclude(JsonInclude.Include.NON_NULL)
	record Slot(@Nullable Instant at, @Nullable LocalTime opens, @Nullable Size size) {
	}

	record Plan(String name, List<Slot> slots) {
	}

	record Span(List<Slot> ends) {

		Span {
			Assert.isTrue(ends.size() == 2, "A span has two ends");
		}

	}

	record Team(Person lead) {
	}

	record Car(Person owner) {
	}

	record Person(long id, String name) {
	}

	record People(List<Person> all) {
	}

	@JsonInclude(JsonInclude.Include.NON_NULL)
	record Stock(@Nullable Map<String, Line> lines, @JsonAlias("remark") @Nullable String note) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
	sealed interface Shape {

	}

	record Circle(int radius) implements Shape {
	}

	record Ring(int radius) implements Shape {
	}

	record Square(int side) implements Shape {
	}

	record Book(@JsonAlias("title") String name) {
	}

	record Shelf(@JsonUnwrapped Book book) {
	}

	@JsonDeserialize(builder = FilmBuilder.class)
	record Film(String name) {
	}

	static class FilmBuilder {

		@JsonAlias("title")
		public String name = "";

		Film build() {
			return new Film(this.name);
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
	sealed interface Payment {

	}

	record Visa(String number) implements Payment {
	}

	record Iban(String number) implements Payment {
	}

	@JsonInclude(JsonInclude.Include.NON_DEFAULT)
	record Ticket(String type, boolean done) {
	}

	record Tickets(List<Ticket> all) {
	}

	record Reading(int value, @Nullable String unit) {

		static final AtomicInteger created = new AtomicInteger();

		Reading {
			created.incrementAndGet();
		}

	}

	record Readings(Map<String, List<Reading>> days) {
	}

	enum State {

		@JsonEnumDefaultValue
		UNKNOWN

	}

	static class Job {

		public double rate;

		public State state = State.UNKNOWN;

		public List<String> tags = new ArrayList<>();

	}

}
