package dev.kvserver.server.internal.support.loop;

import java.util.ArrayDeque;
import java.util.Deque;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in the reverse order of opening, and continues if one of them fails.
 */
public final class Closer implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Closer.class);

	private final Deque<AutoCloseable> opened = new ArrayDeque<>();

	/** Adds an open resource and returns it. */
	public <T extends AutoCloseable> T add(T resource) {
		this.opened.push(resource);
		return resource;
	}

	@Override
	public void close() {
		while (!this.opened.isEmpty()) {
			AutoCloseable resource = this.opened.pop();
			try {
				resource.close();
			}
			catch (Throwable ex) {
				logger.warn("{} could not be closed", resource.getClass().getSimpleName(), ex);
			}
		}
	}

}
