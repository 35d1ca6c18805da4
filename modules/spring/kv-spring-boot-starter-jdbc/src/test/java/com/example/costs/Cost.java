package com.example.costs;

import java.util.List;
import java.util.stream.Collectors;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

/**
 * The calls of an operation that need the database. Calls that are in flight together can
 * share a round trip, so the counts are upper bounds that do not depend on timing.
 */
record Cost(List<Call> calls) {

	int roundTrips() {
		return this.calls.size();
	}

	int commits() {
		return (int) this.calls.stream().filter(Call::commits).count();
	}

	/** Returns the calls whose request mentions a text, such as a prefix of keys. */
	Cost only(String text) {
		return new Cost(this.calls.stream().filter((call) -> call.toString().contains(text)).toList());
	}

	@Override
	public String toString() {
		return this.calls.stream().map((call) -> "%n%.400s".formatted(call)).collect(Collectors.joining());
	}

	record Call(String method, Message request, boolean commits) {

		@Override
		public String toString() {
			return this.method + " " + TextFormat.printer().emittingSingleLine(true).printToString(this.request);
		}

	}

}
