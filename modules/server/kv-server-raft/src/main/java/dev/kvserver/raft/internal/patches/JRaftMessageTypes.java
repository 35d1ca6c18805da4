package dev.kvserver.raft.internal.patches;

/**
 * Replaces SOFAJRaft's {@code ProtobufMsgFactory}. That class loads the types of messages
 * by names from a binary file, which relocation does not change. Only SOFAJRaft's own
 * transport and storage need them, and neither is used.
 */
public final class JRaftMessageTypes {

	private JRaftMessageTypes() {
	}

	/** Called by SOFAJRaft when a node starts. */
	public static void load() {
		// The transport knows the types of its messages.
	}

}
