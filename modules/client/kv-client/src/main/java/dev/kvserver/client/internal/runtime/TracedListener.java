package dev.kvserver.client.internal.runtime;

import java.util.List;

import io.grpc.Context;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.call.ForwardingListener;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * Gives each call of a listener a span. Events do not carry the trace of their writer, so
 * the only caller is the one that has opened the watch. The spans belong to that caller's
 * trace while the trace is running. A watch can outlive the trace by days, so later calls
 * start new traces.
 */
final class TracedListener extends ForwardingListener {

	private final KvTracer tracer;

	private final String name;

	private final KvTracer.@Nullable Context opener;

	TracedListener(KvTracer tracer, KvWatchListener listener) {
		super(listener);
		this.tracer = tracer;
		this.name = name(listener.getClass());
		this.opener = tracer.current();
	}

	/** The names of lambdas and proxies have a suffix that differs between runs. */
	private static String name(Class<?> type) {
		String name = type.getName().substring(type.getName().lastIndexOf('.') + 1);
		int generated = name.indexOf("$$");
		return (generated > 0) ? name.substring(0, generated) : name;
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		KvTracer.Span span = (this.opener != null && this.opener.isRunning()) ? this.opener.run(() -> start(events))
				: start(events);
		span.runAndEnd(() -> {
			this.listener.onEvents(events);
			return events;
		});
	}

	private KvTracer.Span start(List<KvEvent> events) {
		return this.tracer.listener(this.name, events);
	}

}
