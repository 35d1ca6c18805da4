package com.example.alone;

import java.util.Objects;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;

/** Encodes and decodes a request. */
public class MessagesProgram {

	public static void main(String[] arguments) throws Exception {
		PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
		KVGrpc.getPutMethod().parseRequest(KVGrpc.getPutMethod().streamRequest(request));
		Objects.requireNonNull(PutRequest.getDescriptor().findFieldByName("key"));
	}

}
