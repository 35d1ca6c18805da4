package dev.kvserver.spring.session.generated;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import dev.kvserver.spring.session.KvSession;
import dev.kvserver.spring.session.KvSessionRepository;
import dev.kvserver.spring.session.generated.Listener.Heard;
import dev.kvserver.spring.session.generated.Program.Request;
import dev.kvserver.spring.session.generated.Program.Step;
import dev.kvserver.spring.session.generated.Program.Target;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

/** One run of a program, on the control or on two instances that share a store. */
final class Run {

	private final Site first;

	private final Site second;

	private final Trace trace;

	private final Map<String, String> cookies = new HashMap<>();

	/** The sessions that only served to wait for events. */
	private final Set<String> markers = new HashSet<>();

	private long earlierAccessMillis;

	private @Nullable HttpSession kept;

	/** The id that the kept session had at the end of its request. */
	private String keptId = "";

	private Run(Program program, Site first, Site second) {
		this.first = first;
		this.second = second;
		this.trace = new Trace(program.words());
	}

	/** Returns what the program has observed, and what it has left behind. */
	static List<String> trace(Program program, Site first, Site second) {
		Run run = new Run(program, first, second);
		run.listeners().forEach((listener) -> listener.heard.clear());
		program.requests().forEach(run::perform);
		run.perform(request(Target.FIRST, Op.FIND, Op.DESCRIBE, Op.NAMES, Op.GET, Op.INVALIDATE));
		run.checkThatSessionsStillWork();
		return run.trace.lines();
	}

	private static Request request(Target target, Op... ops) {
		return new Request(target, Stream.of(ops).map((op) -> new Step(op, "a")).toList());
	}

	private Stream<Listener> listeners() {
		return Stream.of(this.first, this.second).flatMap((site) -> site.listeners().stream());
	}

	private void perform(Request request) {
		Site site = (request.target() == Target.SECOND) ? this.second : this.first;
		Visit visit = new Visit(request.steps(), this.trace, site, this.earlierAccessMillis);
		if (request.target() == Target.KEPT) {
			if (this.kept != null) {
				// Allowed: a kept session fails when a later request has changed its id.
				visit.runOutside(this.kept, site.isControl() && !this.kept.getId().equals(this.keptId));
			}
			return;
		}
		long start = site.nowMillis();
		List<Heard> heard = site.listeners().getFirst().heard;
		int heardBefore = heard.size();
		this.trace.add(site.send(visit, this.cookies));
		this.earlierAccessMillis = visit.hadSession() ? start : this.earlierAccessMillis;
		if (this.trace.uses(Op.LISTENER_KEEPS)) {
			awaitEvents();
			heard.stream()
				.skip(heardBefore)
				.filter((event) -> event.created() && !this.markers.contains(event.id()))
				.forEach((event) -> keep(event.session()));
		}
		keep(visit.kept());
	}

	private void keep(@Nullable HttpSession session) {
		if (session != null) {
			this.kept = session;
			this.keptId = session.getId();
		}
	}

	/**
	 * Allowed: other instances hear of a session later, and not at all if it has ended
	 * before it was stored. So a listener must count as many open sessions as Tomcat's,
	 * hear nothing twice, and hear all about a session of two requests.
	 */
	private void checkThatSessionsStillWork() {
		awaitEvents();
		listeners().forEach((listener) -> {
			List<Heard> heard = listener.heard.stream().filter((event) -> !this.markers.contains(event.id())).toList();
			this.trace.add("open sessions: " + heard.stream().mapToInt((event) -> event.created() ? 1 : -1).sum()
					+ ", repeated events: "
					+ (heard.size() - heard.stream().map((event) -> event.created() + event.id()).distinct().count()));
		});
		listeners().forEach((listener) -> listener.heard.clear());
		this.cookies.clear();
		perform(request(Target.FIRST, Op.SET));
		perform(request(Target.SECOND, Op.GET, Op.INVALIDATE));
		awaitEvents();
		listeners().forEach((listener) -> this.trace.add("beginning and end: " + listener.heard.stream()
			.filter((event) -> !this.markers.contains(event.id()))
			.map(Heard::created)
			.sorted()
			.toList()));
	}

	/** Events arrive in order, so the end of another session follows all of them. */
	private void awaitEvents() {
		if (!this.first.isControl()) {
			KvSessionRepository sessions = this.first.sessions();
			KvSession marker = sessions.createSession();
			sessions.save(marker);
			this.markers.add(marker.getId());
			CompletableFuture<Void> heard = CompletableFuture.allOf(this.first.deletionOf(marker.getId()),
					this.second.deletionOf(marker.getId()));
			sessions.deleteById(marker.getId());
			heard.join();
		}
	}

}
