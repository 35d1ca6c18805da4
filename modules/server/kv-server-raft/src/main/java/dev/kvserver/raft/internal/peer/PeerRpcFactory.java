package dev.kvserver.raft.internal.peer;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * Provides the transport. SOFAJRaft finds it with {@link java.util.ServiceLoader}, and
 * uses it instead of its own.
 */
@SPI(name = "kvserver", priority = 100)
public final class PeerRpcFactory implements RaftRpcFactory {

	@Override
	public void registerProtobufSerializer(String className, Object... args) {
		// MessageKind has the types of messages.
	}

	@Override
	public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
		return new PeerRpcClient();
	}

	/** Requests are received by the peer port, see {@link PeerService}. */
	@Override
	public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
		throw new UnsupportedOperationException("the peer port belongs to the member");
	}

}
