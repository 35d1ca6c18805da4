package dev.kvserver.conformance.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import dev.kvserver.conformance.grpc.Texts;
import dev.kvserver.conformance.process.ServerUnderTest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records the responses that jetcd receives, without values that differ between servers.
 */
final class JetcdTranscript {

	private final List<String> entries = new ArrayList<>();

	private final List<String> hidden = new ArrayList<>();

	/**
	 * Uses jetcd with a real etcd and with a candidate, and compares the transcripts.
	 * @param reference the real etcd
	 * @param candidate the other server
	 * @param client uses a server and records its responses
	 * @return the transcript
	 */
	static List<String> compare(ServerUnderTest reference, ServerUnderTest candidate,
			BiConsumer<ServerUnderTest, JetcdTranscript> client) {
		JetcdTranscript left = new JetcdTranscript();
		client.accept(reference, left);
		JetcdTranscript right = new JetcdTranscript();
		client.accept(candidate, right);
		for (int i = 0; i < left.entries.size(); i++) {
			assertThat(right.entries.get(i)).as("Response " + i).isEqualTo(left.entries.get(i));
		}
		assertThat(right.entries).hasSameSizeAs(left.entries).isNotEmpty();
		return left.entries;
	}

	/** Ignores a text in the responses. */
	void hide(String text) {
		this.hidden.add(text);
	}

	/** Records a response or a failure. Blocks until it is complete. */
	void keep(CompletableFuture<?> answer) {
		keep(answer.handle((value, failure) -> (failure != null) ? failure : value).join());
	}

	void keep(Object answer) {
		String text = Texts.oneSpace(answer.toString());
		for (String one : this.hidden) {
			text = text.replace(one, "HIDDEN");
		}
		this.entries.add(text
			.replaceAll("(cluster_id|member_id|raft_term|raftIndex|raftAppliedIndex|raftTerm"
					+ "|leader|dbSize|dbSizeInUse|ID|hash): \\d+", "$1: NUMBER")
			.replaceAll("(name|peerURLs|clientURLs): \"[^\"]+\"", "$1: \"TEXT\"")
			.replaceAll("\\bTTL: 4\\d{3}\\b", "TTL: 5000")
			.replaceAll("version: \"3\\.7\\.\\d+\"", "version: \"3.7.PATCH\""));
	}

	/** Records and returns the next element. Blocks until there is one. */
	Object keepNext(BlockingQueue<Object> queue) {
		Object next = next(queue);
		keep(next);
		return next;
	}

	static Object next(BlockingQueue<Object> queue) {
		try {
			Object next = queue.poll(30, TimeUnit.SECONDS);
			if (next == null) {
				throw new AssertionError("Nothing comes");
			}
			return next;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

}
