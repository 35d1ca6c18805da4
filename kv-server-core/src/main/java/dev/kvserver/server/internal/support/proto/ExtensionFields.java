package dev.kvserver.server.internal.support.proto;

import com.google.protobuf.Descriptors.FieldDescriptor;

/** The fields that we add to etcd's messages. See docs/reference/extensions.md. */
public final class ExtensionFields {

	/** Far above the numbers that etcd may still use. */
	private static final int FIRST_NUMBER = 20_000;

	private ExtensionFields() {
	}

	/** Whether a field of one of etcd's messages is unknown to etcd. */
	public static boolean contains(FieldDescriptor field) {
		return field.getNumber() >= FIRST_NUMBER;
	}

}
