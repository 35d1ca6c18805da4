package dev.kvserver.server.internal.transport.http2;

/**
 * Fields of most responses. A connection sends them once, and then refers to the header
 * table.
 */
public enum RepeatedField {

	/** The content type of gRPC. */
	GRPC("content-type", "application/grpc"),
	/** The status of a successful call. */
	OK("grpc-status", "0");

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
