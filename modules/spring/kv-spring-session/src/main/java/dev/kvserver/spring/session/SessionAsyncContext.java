package dev.kvserver.spring.session;

import java.io.IOException;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;

/**
 * Saves the session before an asynchronous request completes, which passes no filter.
 * Where the container would hand out its own request, with its own sessions, this context
 * hands out ours.
 */
final class SessionAsyncContext implements AsyncContext {

	private final AsyncContext container;

	private final boolean original;

	private final ServletRequest request;

	private final ServletResponse response;

	private final RequestSession session;

	SessionAsyncContext(AsyncContext container, ServletRequest request, ServletResponse response,
			RequestSession session) {
		this.container = container;
		this.original = container.hasOriginalRequestAndResponse();
		this.request = request;
		this.response = response;
		this.session = session;
	}

	@Override
	public ServletRequest getRequest() {
		ServletRequest supplied = this.container.getRequest();
		return this.original ? this.request : supplied;
	}

	@Override
	public ServletResponse getResponse() {
		ServletResponse supplied = this.container.getResponse();
		return this.original ? this.response : supplied;
	}

	@Override
	public void complete() {
		this.session.commitOrFailResponse();
		this.container.complete();
	}

	@Override
	public void addListener(AsyncListener listener) {
		this.container.addListener(new Listener(listener, this.original));
	}

	@Override
	public void addListener(AsyncListener listener, ServletRequest request, ServletResponse response) {
		this.container.addListener(new Listener(listener, false), request, response);
	}

	@Override
	public boolean hasOriginalRequestAndResponse() {
		return this.container.hasOriginalRequestAndResponse();
	}

	@Override
	public void dispatch() {
		this.container.dispatch();
	}

	@Override
	public void dispatch(String path) {
		this.container.dispatch(path);
	}

	@Override
	public void dispatch(ServletContext context, String path) {
		this.container.dispatch(context, path);
	}

	@Override
	public void start(Runnable task) {
		this.container.start(task);
	}

	@Override
	public <T extends AsyncListener> T createListener(Class<T> type) throws ServletException {
		return this.container.createListener(type);
	}

	@Override
	public void setTimeout(long millis) {
		this.container.setTimeout(millis);
	}

	@Override
	public long getTimeout() {
		return this.container.getTimeout();
	}

	/** Lets the events of a listener refer to this context. */
	private final class Listener implements AsyncListener {

		private final AsyncListener target;

		private final boolean getsOriginal;

		Listener(AsyncListener target, boolean getsOriginal) {
			this.target = target;
			this.getsOriginal = getsOriginal;
		}

		@Override
		public void onComplete(AsyncEvent event) throws IOException {
			this.target.onComplete(translate(event));
		}

		@Override
		public void onTimeout(AsyncEvent event) throws IOException {
			this.target.onTimeout(translate(event));
		}

		@Override
		public void onError(AsyncEvent event) throws IOException {
			this.target.onError(translate(event));
		}

		/** This event has the context of the next start. */
		@Override
		public void onStartAsync(AsyncEvent event) throws IOException {
			this.target.onStartAsync(event);
		}

		private AsyncEvent translate(AsyncEvent event) {
			SessionAsyncContext context = SessionAsyncContext.this;
			return new AsyncEvent(context, this.getsOriginal ? context.request : event.getSuppliedRequest(),
					this.getsOriginal ? context.response : event.getSuppliedResponse(), event.getThrowable());
		}

	}

}
