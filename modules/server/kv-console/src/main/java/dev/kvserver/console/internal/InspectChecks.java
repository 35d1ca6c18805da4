package dev.kvserver.console.internal;

import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.LoadRequest;
import dev.kvserver.proto.inspectpb.SearchRequest;
import org.jspecify.annotations.Nullable;

/** Each method returns what is wrong with a request, {@code null} if it is valid. */
final class InspectChecks {

	private static final int MAX_TEXT_BYTES = 256;

	private static final String NO_KEY = "exact needs a key";

	private static final String LONG_SEPARATOR = "the separator is longer than 256 bytes";

	private InspectChecks() {
	}

	static @Nullable String fault(ChildrenRequest request) {
		if (request.getSeparator().size() > MAX_TEXT_BYTES) {
			return LONG_SEPARATOR;
		}
		return (request.getRevision() < 0) ? "the revision is negative" : ofLimit(request.getLimit());
	}

	static @Nullable String fault(LoadRequest request) {
		return (request.getSeparator().size() > MAX_TEXT_BYTES) ? LONG_SEPARATOR : null;
	}

	static @Nullable String fault(SearchRequest request) {
		if (request.getText().size() > MAX_TEXT_BYTES) {
			return "the text is longer than 256 bytes";
		}
		return (request.getAmong() == SearchRequest.Among.UNRECOGNIZED) ? "among is unknown"
				: ofLimit(request.getLimit());
	}

	static @Nullable String fault(HistoryRequest request) {
		if (request.getExact() && request.getPrefix().isEmpty()) {
			return NO_KEY;
		}
		return (request.getBeforeRevision() < 0) ? "before_revision is negative" : ofLimit(request.getLimit());
	}

	static @Nullable String fault(DifferenceRequest request) {
		if (request.getExact() && request.getPrefix().isEmpty()) {
			return NO_KEY;
		}
		if (request.getFromRevision() < 1) {
			return "from_revision is less than 1";
		}
		return (request.getToRevision() != 0 && request.getToRevision() < request.getFromRevision())
				? "to_revision is less than from_revision" : ofLimit(request.getLimit());
	}

	static @Nullable String ofLimit(int limit) {
		return (limit < 0) ? "the limit is negative" : null;
	}

}
