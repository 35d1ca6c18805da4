package dev.kvserver.etcd.internal.log;

import java.util.concurrent.ConcurrentHashMap;

import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Binds SLF4J to {@link ProcessLog}. It is configured by a system property and not by a
 * service file, so that this module can be on a class path with another binding. The base
 * class provides markers, and an MDC that keeps nothing.
 */
public final class ZapServiceProvider extends NOP_FallbackServiceProvider {

	private final ConcurrentHashMap<String, Logger> loggers = new ConcurrentHashMap<>();

	@Override
	public ILoggerFactory getLoggerFactory() {
		return (name) -> this.loggers.computeIfAbsent(name, ZapLogger::new);
	}

}
