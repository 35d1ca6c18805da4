package dev.kvserver.spring.session.generated;

import java.io.Serial;

/** What a program throws. It has no stack trace, which would flood the log. */
final class PlannedFailure extends RuntimeException {

	@Serial
	private static final long serialVersionUID = 1L;

	PlannedFailure() {
		super("The program fails on purpose", null, false, false);
	}

}
