package dev.kvserver.coexistence;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.CliService;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.option.NodeOptions;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;

/** The Raft node of the application, with SOFAJRaft's own transport and storage. */
final class OwnNode extends StateMachineAdapter {

	private static final String GROUP = "application";

	private final Configuration members;

	private final RaftGroupService service;

	private final Node node;

	OwnNode(Path directory) throws IOException {
		PeerId self = new PeerId("127.0.0.1", Ports.reserve());
		this.members = new Configuration(List.of(self));
		NodeOptions options = new NodeOptions();
		options.setFsm(this);
		options.setInitialConf(this.members);
		options.setLogUri(directory.resolve("log").toString());
		options.setRaftMetaUri(directory.resolve("meta").toString());
		this.service = new RaftGroupService(GROUP, self, options);
		this.node = this.service.start();
		await().until(this.node::isLeader);
	}

	/** Appends an entry, and waits until it is applied. */
	Status write() {
		CompletableFuture<Status> applied = new CompletableFuture<>();
		this.node.apply(new Task(ByteBuffer.allocate(1), applied::complete));
		return applied.join();
	}

	/** Asks the node for its members over the network. */
	List<PeerId> requestMembers() {
		CliOptions options = new CliOptions();
		options.setTimeoutMs(60_000);
		options.setRpcConnectTimeoutMs(60_000);
		CliService client = RaftServiceFactory.createAndInitCliService(options);
		try {
			return client.getPeers(GROUP, this.members);
		}
		finally {
			client.shutdown();
		}
	}

	@Override
	public void onApply(Iterator entries) {
		while (entries.hasNext()) {
			entries.done().run(Status.OK());
			entries.next();
		}
	}

	void stop() throws InterruptedException {
		this.service.shutdown();
		this.service.join();
	}

}
