package dev.kvserver.spring.session.generated;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What one visitor does.
 *
 * @param requests the requests, of which each begins when the previous one has ended
 */
record Program(List<Request> requests) {

	/**
	 * Uses only a part of the vocabulary, since a frequent difference would otherwise
	 * hide the others.
	 */
	static Program generate(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		List<Op> words = new ArrayList<>(List.of(Op.SET));
		List<Op> all = Arrays.stream(Op.values()).collect(Collectors.toCollection(ArrayList::new));
		Collections.shuffle(all, random);
		words.addAll(all.subList(0, random.nextInt(3, 12)));
		// Most faults only show together with the end of a session, or with a new id.
		Stream.of(Op.INVALIDATE, Op.CHANGE_ID).filter((op) -> random.nextBoolean()).forEach(words::add);
		if (words.contains(Op.DISPATCH)) {
			words.add(random.nextBoolean() ? Op.START_ASYNC : Op.START_ASYNC_WITH_WRAPPERS);
		}
		boolean keeps = words.contains(Op.KEEP) || words.contains(Op.LISTENER_KEEPS);
		return new Program(Stream.generate(() -> {
			Target target = random.nextBoolean() ? Target.FIRST : keeps ? Target.KEPT : Target.SECOND;
			return new Request(target, Stream
				.generate(() -> new Step(words.get(random.nextInt(words.size())), (random.nextInt(4) == 0) ? "b" : "a"))
				.limit(random.nextInt(1, 8))
				.toList());
		}).limit(random.nextInt(1, 6)).toList());
	}

	/** Returns a program that still fails, but not without any one of its steps. */
	Program shrink(Predicate<Program> fails) {
		Optional<Program> smaller = smaller().filter(fails).findFirst();
		return smaller.isPresent() ? smaller.get().shrink(fails) : this;
	}

	private Stream<Program> smaller() {
		Stream<List<Request>> fewerSteps = IntStream.range(0, this.requests.size()).boxed().flatMap((position) -> {
			Request request = this.requests.get(position);
			return withoutOne(request.steps()).map((steps) -> {
				List<Request> changed = new ArrayList<>(this.requests);
				changed.set(position, new Request(request.target(), steps));
				return changed;
			});
		});
		return Stream.concat(withoutOne(this.requests), fewerSteps).map(Program::new);
	}

	private static <T> Stream<List<T>> withoutOne(List<T> list) {
		return IntStream.range(0, list.size()).mapToObj((position) -> {
			List<T> shorter = new ArrayList<>(list);
			shorter.remove(position);
			return shorter;
		});
	}

	Set<Op> words() {
		return this.requests.stream()
			.flatMap((request) -> request.steps().stream())
			.map(Step::op)
			.collect(Collectors.toSet());
	}

	@Override
	public String toString() {
		return this.requests.stream()
			.map((request) -> request.target() + ": " + request.steps())
			.collect(Collectors.joining("\n"));
	}

	/** Where the steps of a request run. */
	enum Target {

		FIRST, SECOND,

		/** Outside of any request, on the session that was kept last. */
		KEPT

	}

	record Request(Target target, List<Step> steps) {
	}

	record Step(Op op, String attribute) {

		@Override
		public String toString() {
			return this.op + (this.attribute.equals("a") ? "" : " " + this.attribute);
		}

	}

}
