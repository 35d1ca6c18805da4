package dev.kvserver.etcd.internal.log;

import org.slf4j.Marker;
import org.slf4j.helpers.BasicMarkerFactory;

/** Marks the line with the reason why the process ends. */
public final class FatalMarker {

	/** The marker, for events of the level error. */
	public static final Marker FATAL = new BasicMarkerFactory().getMarker("fatal");

	private FatalMarker() {
	}

}
