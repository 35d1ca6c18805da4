package dev.kvserver.flood;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What has to keep working during a flood. A request that gets 503 is repeated, since a
 * busy machine can cause an election at any time. {@link FloodTests} makes sure that no
 * lack of space was the reason. Not thread-safe.
 */
final class Users {

	private static final Pattern CSRF_TOKEN = Pattern.compile("name=\"_csrf\" type=\"hidden\" value=\"(.+?)\"");

	/** The new sessions of this many visitors fit well into a tenth of the limit. */
	static final int VISITS_SURVIVED = 60;

	private static final int IDLE_VISITORS = 40;

	private final Visitor early = new Visitor();

	private final List<Visitor> idleLogins = Stream.generate(Visitor::new).limit(IDLE_VISITORS).toList();

	private final List<Visitor> idleCarts = Stream.generate(Visitor::new).limit(IDLE_VISITORS).toList();

	/** The number of repetitions, by the kind of the request. */
	private final Map<String, Integer> repetitions = new TreeMap<>();

	private int rounds;

	private long tokensLeft = Long.MAX_VALUE;

	private long lockToken;

	private long count;

	private long slowestNanos;

	private LongSupplier competitors = () -> 0;

	/**
	 * Once visitors return, new sessions only have a tenth of the limit. A login form may
	 * then be lost after {@link #VISITS_SURVIVED} of them, but not earlier.
	 */
	void competeWith(LongSupplier visits) {
		this.competitors = visits;
	}

	/** Logs in the user who has to stay logged in. */
	void logInEarly(Instance instance) {
		logIn(this.early, "early", instance, instance, () -> {
		});
	}

	/** Creates the logins and the anonymous carts that nobody uses during the flood. */
	void settle(Instance instance) {
		this.idleLogins.forEach((visitor) -> logIn(visitor, "idle", instance, instance, () -> {
		}));
		for (int item = 0; item < 2; item++) {
			this.idleCarts.forEach((visitor) -> ok("cart", () -> visitor.get(instance, "/cart")));
		}
	}

	void checkCarts(Instance instance) {
		assertThat(this.idleCarts).map((visitor) -> ok("cart", () -> visitor.get(instance, "/cart")))
			.as("the items in the carts")
			.doesNotContain("1");
	}

	void checkLogins(Instance instance) {
		assertThat(this.idleLogins).map((visitor) -> ok("account", () -> visitor.get(instance, "/account")))
			.containsOnly("idle");
	}

	/**
	 * Uses each feature once, through two instances.
	 * @param typing runs between the login form and its submission
	 */
	void round(Instance first, Instance second, Runnable typing) {
		this.rounds++;
		logIn(new Visitor(), "user-" + this.rounds, first, second, typing);
		assertThat(ok("account", () -> this.early.get(first, "/account"))).isEqualTo("early");
		long left = Long.parseLong(ok("limit", () -> new Visitor().get(first, "/limits/in-use")));
		assertThat(left).as("the tokens of a limit that is in use").isLessThan(this.tokensLeft);
		this.tokensLeft = left;
		long counted = Long.parseLong(work(first, "count"));
		assertThat(counted).as("a counter").isGreaterThan(this.count);
		this.count = counted;
		handOverLock(first, second);
	}

	private void logIn(Visitor visitor, String name, Instance first, Instance second, Runnable typing) {
		long before = this.competitors.getAsLong();
		HttpResponse<String> response = available("login", () -> {
			visitor.forgetCookie();
			HttpResponse<String> form = visitor.get(first, "/login");
			Matcher token = CSRF_TOKEN.matcher(form.body());
			if (form.statusCode() != 200 || !token.find()) {
				return form;
			}
			typing.run();
			return visitor.post(second, "/login", "username=" + name + "&password=secret&_csrf=" + token.group(1));
		});
		if (response.statusCode() == 403 && this.competitors.getAsLong() - before > VISITS_SURVIVED) {
			this.repetitions.merge("lost form", 1, Integer::sum);
			logIn(visitor, name, first, second, () -> {
			});
			return;
		}
		assertThat(response.statusCode()).as("the login of %s", name).isEqualTo(302);
		assertThat(ok("account", () -> visitor.get(first, "/account"))).isEqualTo(name);
	}

	private void handOverLock(Instance first, Instance second) {
		awaitLock(first, "first");
		work(second, "acquire/second");
		work(first, "release/first");
		awaitLock(second, "second");
		work(second, "release/second");
	}

	private void awaitLock(Instance instance, String holder) {
		long token = await("the lock").until(() -> Long.parseLong(work(instance, "acquire/" + holder)),
				(current) -> current > 0);
		assertThat(token).as("the token of the lock").isGreaterThan(this.lockToken);
		this.lockToken = token;
	}

	String work(Instance instance, String path) {
		return ok(path.replaceAll("/.*", ""), () -> new Visitor().post(instance, "/chores/" + path, ""));
	}

	private String ok(String kind, Supplier<HttpResponse<String>> request) {
		long beginNanos = System.nanoTime();
		HttpResponse<String> response = available(kind, request);
		this.slowestNanos = Math.max(this.slowestNanos, System.nanoTime() - beginNanos);
		assertThat(response.statusCode()).as("%s in round %d", response.uri(), this.rounds).isEqualTo(200);
		return response.body();
	}

	private HttpResponse<String> available(String kind, Supplier<HttpResponse<String>> request) {
		return await("a response other than 503 for " + kind).until(request::get, (response) -> {
			if (response.statusCode() == 503) {
				this.repetitions.merge(kind, 1, Integer::sum);
			}
			return response.statusCode() != 503;
		});
	}

	@Override
	public String toString() {
		return "%d rounds, slowest request: %d ms, repeated: %s".formatted(this.rounds, this.slowestNanos / 1_000_000,
				this.repetitions);
	}

}
