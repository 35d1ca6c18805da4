package dev.kvserver.server.internal.service.guard;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;

import dev.kvserver.proto.inspectpb.Feature;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.replication.apply.Effect;

/**
 * Removes the parts of an overview that a guard does not allow the caller to see. The
 * service itself only checks roles, and so treats everybody as an administrator while
 * auth is disabled. Rejecting the whole call is not an option, since every user of the
 * console needs it.
 *
 * @param <Q> the request
 * @param <A> the response
 */
final class GuardedOverview<Q, A> extends SimpleForwardingServerCall<Q, A> {

	static final String METHOD = InspectGrpc.SERVICE_NAME + "/Overview";

	private static final long UNKNOWN_COUNT = -1;

	private volatile boolean administrator;

	private volatile boolean readsAllKeys;

	GuardedOverview(ServerCall<Q, A> call) {
		super(call);
	}

	/**
	 * Called when the request has arrived, since the guard cannot identify the caller any
	 * earlier.
	 */
	void ask(KvGuard guard, CallEffects effects) {
		this.administrator = guard.allows(effects.of(CallKind.ADMIN_READ, new Effect()));
		this.readsAllKeys = guard
			.allows(effects.of(CallKind.READ, new Effect().add(Operation.READ, MethodEffects.ALL_KEYS)));
	}

	@Override
	@SuppressWarnings("unchecked") // the type of the method's response
	public void sendMessage(A message) {
		OverviewResponse.Builder overview = ((OverviewResponse) message).toBuilder();
		if (!this.administrator) {
			overview.getViewerBuilder().clearRoot();
			overview.clearResources().clearActivity().clearBackup().clearDeclaredUsers().clearDeclaredRoles();
			overview.clearSettings();
			if (overview.hasApplication()) {
				overview.getApplicationBuilder().clearBudgets().clearInterceptors();
			}
		}
		if (!this.readsAllKeys) {
			overview.setKeyCount(UNKNOWN_COUNT).clearDataBytes();
			if (overview.hasResources()) {
				overview.getResourcesBuilder().clearPrefixQuotaCount().clearPrefixQuotas();
			}
			if (overview.hasApplication()) {
				overview.getApplicationBuilder().getFeaturesBuilderList().forEach(Feature.Builder::clearNames);
			}
		}
		super.sendMessage((A) overview.build());
	}

}
