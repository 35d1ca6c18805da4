package dev.kvserver.raft.internal.member;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.replication.log.RequestKind;
import dev.kvserver.server.internal.service.kv.RequestChecks;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.support.proto.NestingLimit;
import dev.kvserver.server.internal.support.proto.UnknownFields;

/**
 * Validates what another member proposes, before the leader logs it. Applying an entry
 * relies on the checks of the service that has created it. An unchecked entry could stop
 * every member, and would do so again after each restart.
 * <p>
 * No check depends on the state or on the options, so a proposal of a correct member
 * always passes. A correct proposal has no unknown fields, since all members know the
 * fields of the active format level.
 */
public final class ProposalChecks {

	private ProposalChecks() {
	}

	/**
	 * Checks that every member can apply a request. Any thread; does not block.
	 * @param request the request in a proposal
	 * @throws IllegalArgumentException if no service creates such a request
	 * @throws dev.kvserver.api.EtcdException if a service would have rejected it
	 */
	public static void check(InternalRaftRequest request) {
		require(NestingLimit.fits(request.getTxn()), "is nested too deeply");
		require(UnknownFields.withoutInEntry(request).equals(request), "has unknown fields");
		require(request.getFormatLevel() == 0, "raises the format level, which only the leader does");
		if (request.hasMemberAdd() || request.hasMemberPromote() || request.hasMemberRemove()
				|| request.hasMemberUpdate()) {
			// With two requests, Raft would change its voters but the store would not.
			require(request.getAllFields().keySet().stream().filter(ProposalChecks::isRequest).count() == 1,
					"has several requests");
			require(!request.hasMemberAdd() || request.getMemberAdd().getID() != 0, "adds a member without an id");
			require(!request.hasMemberAdd() || request.getMemberAdd().getPeerURLsCount() > 0,
					"adds a member without a URL");
			require(!request.hasMemberPromote() || request.getMemberPromote().getID() != 0, "promotes no member");
			return;
		}
		require(RequestKind.of(request) != RequestKind.OTHER || request.hasRecovery() || request.hasDeclarationNote(),
				"has no known request");
		request.getRecovery().getReplacedList().forEach(EpochHistory::decode);
		// The member that received the request has already limited its operations.
		new RequestChecks(Integer.MAX_VALUE).check(request);
		require(!request.hasLeaseGrant() || request.getLeaseGrant().getID() != 0, "grants a lease without an id");
		require(request.getAlarm().getAlarm() != AlarmType.UNRECOGNIZED, "has an unknown alarm");
		if (request.hasClusterVersionSet()) {
			requireVersion(request.getClusterVersionSet().getVer());
		}
		if (request.getDowngradeInfoSet().getEnabled()) {
			requireVersion(request.getDowngradeInfoSet().getVer());
		}
	}

	private static boolean isRequest(FieldDescriptor field) {
		return field.getNumber() != InternalRaftRequest.HEADER_FIELD_NUMBER;
	}

	private static void requireVersion(String version) {
		require(MinorVersion.parse(version) != null, "has an invalid version");
	}

	private static void require(boolean valid, String problem) {
		if (!valid) {
			throw new IllegalArgumentException("the proposal " + problem);
		}
	}

}
