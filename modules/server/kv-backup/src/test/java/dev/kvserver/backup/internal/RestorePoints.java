package dev.kvserver.backup.internal;

import java.time.Instant;

/** Creates the points that tests restore. */
final class RestorePoints {

	private RestorePoints() {
	}

	static RestorePoint at(long revision) {
		return new RestorePoint(null, revision, null);
	}

	static RestorePoint at(Instant time) {
		return new RestorePoint(null, 0, time);
	}

	static RestorePoint latestIn(String timeline) {
		return new RestorePoint(timeline, 0, null);
	}

}
