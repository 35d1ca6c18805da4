package dev.kvserver.server.internal.transport.http2;

/**
 * Header fields that occur in most responses. A connection sends each field once, and
 * afterwards refers to its entry in the header table.
 */
public enum RepeatedField {

	/** The content type of gRPC. */
	GRPC("content-type", "application/grpc"),
	/** The status of a successful call. */
	OK("grpc-status", "0"),
	/** The text of a status that has no description. */
	NO_MESSAGE("grpc-message", "");

	private final String name;

	private final String value;

	RepeatedField(String name, String value) {
		this.name = name;
		this.value = value;
	}

	String fieldName() {
		return this.name;
	}

	String value() {
		return this.value;
	}

}
