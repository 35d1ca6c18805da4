package dev.kvserver.testing;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import brave.baggage.BaggageField;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.testing.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The spans that Brave has sampled. Thread-safe. */
public class Spans extends SpanHandler {

	private final List<MutableSpan> begun = new CopyOnWriteArrayList<>();

	private final List<MutableSpan> ended = new CopyOnWriteArrayList<>();

	@Override
	public boolean begin(TraceContext context, MutableSpan span, @Nullable TraceContext parent) {
		return this.begun.add(span);
	}

	@Override
	public boolean end(TraceContext context, MutableSpan span, Cause cause) {
		BaggageField.getAllValues(context).forEach((name, value) -> span.tag("baggage." + name, value));
		return this.ended.add(span);
	}

	/** All spans without a parent, also those that are still running. */
	public List<MutableSpan> roots() {
		return this.begun.stream().filter((span) -> span.parentId() == null).toList();
	}

	/** Waits for a number of spans with a name, and returns them as they have ended. */
	public List<MutableSpan> named(String name, int count) {
		return await(name).until(() -> this.ended.stream().filter((span) -> name.equals(span.name())).toList(),
				(spans) -> spans.size() >= count);
	}

	public MutableSpan only(String name) {
		List<MutableSpan> spans = named(name, 1);
		assertEquals(1, spans.size(), spans::toString);
		return spans.get(0);
	}

	/** The children of a span that have ended, in that order. */
	public List<MutableSpan> children(MutableSpan parent) {
		return children(parent.traceId(), parent.id());
	}

	public List<MutableSpan> children(String trace, String parent) {
		return this.ended.stream()
			.filter((span) -> trace.equals(span.traceId()) && parent.equals(span.parentId()))
			.toList();
	}

	/** The names of the children, without the services of methods. */
	public List<String> below(MutableSpan parent) {
		return children(parent).stream().map((span) -> span.name().replaceFirst(".*/", "")).toList();
	}

}
