package dev.kvserver.server.internal.transport.http2;

/** The static table of HPACK: RFC 7541, appendix A. */
final class StaticTable {

	private static final String[] TEXT = { ":authority", ":method GET", ":method POST", ":path /", ":path /index.html",
			":scheme http", ":scheme https", ":status 200", ":status 204", ":status 206", ":status 304", ":status 400",
			":status 404", ":status 500", "accept-charset", "accept-encoding gzip, deflate", "accept-language",
			"accept-ranges", "accept", "access-control-allow-origin", "age", "allow", "authorization", "cache-control",
			"content-disposition", "content-encoding", "content-language", "content-length", "content-location",
			"content-range", "content-type", "cookie", "date", "etag", "expect", "expires", "from", "host", "if-match",
			"if-modified-since", "if-none-match", "if-range", "if-unmodified-since", "last-modified", "link",
			"location", "max-forwards", "proxy-authenticate", "proxy-authorization", "range", "referer", "refresh",
			"retry-after", "server", "set-cookie", "strict-transport-security", "transfer-encoding", "user-agent",
			"vary", "via", "www-authenticate" };

	/** The number of fields; their indexes start at 1. */
	static final int SIZE = TEXT.length;

	private static final HeaderField[] FIELDS = fields();

	private StaticTable() {
	}

	/** Returns the field at an index, which ranges from 1 to {@link #SIZE}. */
	static HeaderField get(int index) {
		return FIELDS[index - 1];
	}

	private static HeaderField[] fields() {
		HeaderField[] fields = new HeaderField[TEXT.length];
		for (int i = 0; i < fields.length; i++) {
			int space = TEXT[i].indexOf(' ');
			fields[i] = (space < 0) ? new HeaderField(TEXT[i], "")
					: new HeaderField(TEXT[i].substring(0, space), TEXT[i].substring(space + 1));
		}
		return fields;
	}

}
