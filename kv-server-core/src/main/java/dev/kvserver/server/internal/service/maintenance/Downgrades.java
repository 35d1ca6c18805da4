package dev.kvserver.server.internal.service.maintenance;

import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.membershippb.DowngradeInfoSetRequest;
import dev.kvserver.server.internal.replication.apply.ClusterVersion;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;

/**
 * Validates, enables and cancels downgrades by one minor version (etcd-contract section
 * 2.12). The version of the cluster changes later, see {@link ClusterVersion}.
 */
final class Downgrades {

	private final ClusterVersion version;

	private final Consensus consensus;

	private final ResponseHeaders headers;

	Downgrades(ClusterVersion version, Consensus consensus, ResponseHeaders headers) {
		this.version = version;
		this.consensus = consensus;
		this.headers = headers;
	}

	void handle(DowngradeRequest request, Completion completion) {
		RequestStep.now(completion, () -> {
			switch (request.getAction()) {
				case VALIDATE -> validate(request.getVersion(), completion, (target) -> completion.done(response()));
				case ENABLE -> validate(request.getVersion(), completion,
						(target) -> propose(DowngradeInfoSetRequest.newBuilder().setEnabled(true).setVer(target),
								completion));
				case CANCEL -> this.consensus.readIndex(RequestStep.afterBarrier(completion, () -> cancel(completion)));
				case UNRECOGNIZED -> throw EtcdError.UNKNOWN_METHOD.exception();
			}
		});
	}

	/** Continues with the target version if it is valid. */
	private void validate(String text, Completion completion, Consumer<String> next) {
		MinorVersion target = MinorVersion.parse(text);
		if (target == null) {
			throw EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT.exception();
		}
		this.consensus.readIndex(RequestStep.afterBarrier(completion, () -> next.accept(possible(target))));
	}

	private String possible(MinorVersion target) {
		if (!target.equals(this.version.now().below())) {
			throw EtcdError.INVALID_DOWNGRADE_TARGET_VERSION.exception();
		}
		if (this.version.plan().getEnabled()) {
			throw EtcdError.DOWNGRADE_IN_PROCESS.exception();
		}
		return target.toString();
	}

	/** As in etcd, this succeeds if there is nothing to cancel. */
	private void cancel(Completion completion) {
		if (this.version.plan().getEnabled()) {
			propose(DowngradeInfoSetRequest.newBuilder(), completion);
		}
		else {
			completion.done(response());
		}
	}

	private void propose(DowngradeInfoSetRequest.Builder plan, Completion completion) {
		this.consensus.proposer()
			.propose(InternalRaftRequest.newBuilder().setDowngradeInfoSet(plan).build(),
					UnaryCompletion.replacing(this::response, completion));
	}

	private DowngradeResponse response() {
		return DowngradeResponse.newBuilder()
			.setHeader(this.headers.current())
			.setVersion(this.version.now().label())
			.build();
	}

}
