package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.transport.port.KvPort;
import org.jspecify.annotations.Nullable;

/** Reads how much of its memory plan a server uses. Any thread; does not block. */
public final class MemoryUse {

	private MemoryUse() {
	}

	/**
	 * Returns the plan and its use. A component that is currently absent counts as using
	 * no memory.
	 */
	public static KvMemoryStatus read(MemoryPlan plan, @Nullable Engine engine, @Nullable ClientPort port,
			@Nullable KvPort peerPort) {
		KvPort.Usage clients = (port != null) ? port.usage() : new KvPort.Usage(0, 0, 0);
		Map<MemoryShare, Long> used = new EnumMap<>(MemoryShare.class);
		used.put(MemoryShare.DATA, (engine != null) ? engine.heap().totalBytes(engine.data().storage().isInHeap()) : 0);
		used.put(MemoryShare.RESPONSES, (engine != null) ? engine.memory().bytes() : clients.responseBytes());
		used.put(MemoryShare.REQUESTS, clients.requestBytes());
		used.put(MemoryShare.OPEN, clients.openBytes());
		KvPort.Usage peers = (peerPort != null) ? peerPort.usage() : new KvPort.Usage(0, 0, 0);
		used.put(MemoryShare.PEER_RESPONSES, peers.responseBytes());
		used.put(MemoryShare.PEER_REQUESTS, peers.requestBytes());
		used.put(MemoryShare.PEER_OPEN, peers.openBytes());
		List<KvMemoryStatus.Share> shares = new ArrayList<>();
		for (MemoryShare share : MemoryShare.values()) {
			if (plan.bytes(share) > 0) {
				String name = share.name().toLowerCase(Locale.ROOT).replace('_', '-');
				shares.add(new KvMemoryStatus.Share(name, plan.bytes(share), used.get(share)));
			}
		}
		return new KvMemoryStatus(MemoryPlan.heapBytes(), plan.totalBytes(), List.copyOf(shares));
	}

}
