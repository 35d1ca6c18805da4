package dev.kvserver.server.internal.service.rpc;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/**
 * Removes unknown fields from requests, which need a hundred times their encoded size.
 */
public final class UnknownFields {

	private UnknownFields() {
	}

	/**
	 * Copies a request that the server keeps.
	 * @param <T> its type
	 * @param request the request
	 * @return the same without unknown fields, at any depth
	 */
	@SuppressWarnings("unchecked") // a message has the parser of its type
	public static <T extends Message> T without(T request) {
		try {
			return DiscardUnknownFieldsParser.wrap((Parser<T>) request.getParserForType())
				.parseFrom(request.toByteString());
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalStateException("request: " + request.getSerializedSize() + " bytes", ex);
		}
	}

}
