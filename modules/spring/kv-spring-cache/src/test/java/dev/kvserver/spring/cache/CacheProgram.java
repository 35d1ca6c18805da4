package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A generated program that uses a cache and a table.
 *
 * @param mutable whether the cached values are objects that a caller could change
 * @param steps what the program does
 */
record CacheProgram(boolean mutable, List<Step> steps) {

	static final int KEYS = 2;

	private static final int MAX_DEPTH = 3;

	/**
	 * Each program only gets a part of the vocabulary, since a frequent difference would
	 * otherwise hide the others.
	 */
	static CacheProgram generate(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		List<Action> vocabulary = new ArrayList<>();
		for (Kind kind : Kind.values()) {
			List<Action> actions = Stream.of(Action.values()).filter((action) -> action.kind == kind).toList();
			random.ints(random.nextInt(kind.least, kind.most + 1), 0, actions.size())
				.forEach((index) -> vocabulary.add(actions.get(index)));
		}
		return new CacheProgram(random.nextInt(4) == 0, steps(random, vocabulary, 0));
	}

	private static List<Step> steps(SplittableRandom random, List<Action> vocabulary, int depth) {
		return IntStream.range(0, random.nextInt(1, (depth < 2) ? 5 : 3)).mapToObj((index) -> {
			Action action = vocabulary.get(random.nextInt(vocabulary.size()));
			boolean nests = action.kind == Kind.SCOPE || action.kind == Kind.TRANSACTION
					|| (action.kind == Kind.METHOD && random.nextBoolean());
			List<Step> body = new ArrayList<>();
			if (nests && depth < MAX_DEPTH) {
				body.addAll(steps(random, vocabulary, depth + 1));
			}
			if (action.kind == Kind.TRANSACTION && random.nextBoolean()) {
				body.add(readerBeforeTheEnd(random));
			}
			return new Step(action, random.nextInt(KEYS), body);
		}).toList();
	}

	/** Most stale entries need such a reader, which chance alone would rarely add. */
	private static Step readerBeforeTheEnd(SplittableRandom random) {
		return new Step(random.nextBoolean() ? Action.OTHER_THREAD : Action.OTHER_INSTANCE, 0,
				IntStream.range(0, KEYS).mapToObj((key) -> new Step(Action.CACHEABLE, key, List.of())).toList());
	}

	/** Removes steps and scopes for as long as the program keeps a property. */
	CacheProgram shrink(Predicate<CacheProgram> property) {
		Stream<CacheProgram> smaller = smaller(this.steps).map((fewer) -> new CacheProgram(this.mutable, fewer));
		return Stream.concat(this.mutable ? Stream.of(new CacheProgram(false, this.steps)) : Stream.of(), smaller)
			.filter(property)
			.findFirst()
			.map((program) -> program.shrink(property))
			.orElse(this);
	}

	private static Stream<List<Step>> smaller(List<Step> steps) {
		return IntStream.range(0, steps.size()).boxed().flatMap((index) -> {
			Step step = steps.get(index);
			Stream<List<Step>> removed = Stream.of(List.<Step>of(), step.body()).distinct();
			Stream<List<Step>> shortened = smaller(step.body())
				.map((body) -> List.of(new Step(step.action(), step.key(), body)));
			return Stream.concat(removed, shortened)
				.map((replacement) -> Stream
					.of(steps.subList(0, index), replacement, steps.subList(index + 1, steps.size()))
					.flatMap(List::stream)
					.toList());
		});
	}

	@Override
	public String toString() {
		return (this.mutable ? "with mutable values " : "") + text(this.steps);
	}

	private static String text(List<Step> steps) {
		return steps.stream().map(Step::toString).collect(Collectors.joining("; ", "{ ", " }"));
	}

	record Step(Action action, int key, List<Step> body) {

		@Override
		public String toString() {
			boolean hasKey = List.of(Kind.READ, Kind.CHANGE, Kind.METHOD).contains(this.action.kind);
			return this.action + (hasKey ? "(" + this.key + ")" : "")
					+ (this.body.isEmpty() ? "" : " " + text(this.body));
		}

	}

	/** The kinds of actions, with the number of each that a vocabulary has. */
	enum Kind {

		READ(1, 3), CHANGE(1, 3), METHOD(0, 2), TRANSACTION(0, 3), SCOPE(0, 2), FAILURE(0, 1);

		private final int least;

		private final int most;

		Kind(int least, int most) {
			this.least = least;
			this.most = most;
		}

	}

	/** Unless its name says that it refreshes, each put or eviction writes the row. */
	enum Action {

		CACHEABLE(Kind.READ), CACHEABLE_SYNC(Kind.READ), CACHEABLE_UNLESS(Kind.READ), CACHEABLE_FUTURE(Kind.READ),
		GET(Kind.READ), GET_OR_LOAD(Kind.READ), RETRIEVE(Kind.READ), PUT_IF_ABSENT(Kind.READ),

		PUT(Kind.CHANGE), PUT_NULL(Kind.CHANGE), REFRESH(Kind.CHANGE), CACHE_PUT_REFRESH(Kind.CHANGE),
		CACHE_PUT_FUTURE(Kind.CHANGE), CACHE_PUT_AFTER_CLEAR(Kind.CHANGE), PUT_AFTER_COMMIT(Kind.CHANGE),
		EVICT(Kind.CHANGE), EVICT_IF_PRESENT(Kind.CHANGE), CACHE_EVICT_BEFORE(Kind.CHANGE),
		CACHE_EVICT_ALL(Kind.CHANGE), CLEAR(Kind.CHANGE), INVALIDATE(Kind.CHANGE), FALSE_CONDITIONS(Kind.CHANGE),

		/** These methods run their steps, and then write the row. */
		CACHE_PUT(Kind.METHOD), CACHE_PUT_AROUND_TRANSACTION(Kind.METHOD), CACHE_EVICT(Kind.METHOD),

		REQUIRED(Kind.TRANSACTION), REQUIRES_NEW(Kind.TRANSACTION), NESTED(Kind.TRANSACTION),
		READ_ONLY(Kind.TRANSACTION), REPEATABLE_READ(Kind.TRANSACTION),

		NOT_SUPPORTED(Kind.SCOPE), AFTER_COMMIT(Kind.SCOPE), AFTER_COMPLETION(Kind.SCOPE), OTHER_THREAD(Kind.SCOPE),
		OTHER_INSTANCE(Kind.SCOPE), OPEN_IN_VIEW(Kind.SCOPE),

		/** The first two take effect when their transaction ends. */
		ROLLBACK(Kind.FAILURE), CAUGHT_ERROR(Kind.FAILURE), NULL_KEY(Kind.FAILURE);

		private final Kind kind;

		Action(Kind kind) {
			this.kind = kind;
		}

	}

}
