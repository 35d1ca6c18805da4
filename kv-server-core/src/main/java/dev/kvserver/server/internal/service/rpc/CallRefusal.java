package dev.kvserver.server.internal.service.rpc;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/** Refuses calls by their method or their request, with etcd's "permission denied". */
public final class CallRefusal implements KvServerInterceptor {

	private static final String TXN = KVGrpc.getTxnMethod().getFullMethodName();

	private static final String ALARM = MaintenanceGrpc.getAlarmMethod().getFullMethodName();

	/** The methods of which no call passes. */
	private final Predicate<String> refusedMethod;

	/** The unary methods whose requests are checked. */
	private final Set<String> checkedMethods;

	private final Predicate<Object> refusedRequest;

	private CallRefusal(Predicate<String> refusedMethod, Set<String> checkedMethods, Predicate<Object> refusedRequest) {
		this.refusedMethod = refusedMethod;
		this.checkedMethods = checkedMethods;
		this.refusedRequest = refusedRequest;
	}

	/** Refuses everything that changes something. */
	public static CallRefusal ofChanges() {
		Set<String> checked = Set.of(TXN, ALARM);
		return new CallRefusal((method) -> Changes.mayChange(method) && !checked.contains(method), checked,
				(request) -> !Changes.isRead(request));
	}

	/**
	 * Refuses methods, and transactions with an operation that one of them performs. With
	 * Range, it refuses the methods of Inspect that show keys.
	 */
	public static CallRefusal ofMethods(Predicate<String> denied) {
		boolean keysDenied = denied.test(KVGrpc.getRangeMethod().getFullMethodName());
		return new CallRefusal((method) -> denied.test(method) || (keysDenied && showsKeys(method)), Set.of(TXN),
				(request) -> request instanceof TxnRequest txn && contains(txn, denied));
	}

	private static boolean showsKeys(String method) {
		return method.startsWith(InspectGrpc.SERVICE_NAME + "/") && !method.endsWith("/Overview")
				&& !method.equals(Changes.BACK_UP);
	}

	private static boolean contains(TxnRequest txn, Predicate<String> denied) {
		return contains(txn.getSuccessList(), denied) || contains(txn.getFailureList(), denied);
	}

	private static boolean contains(List<RequestOp> operations, Predicate<String> denied) {
		return operations.stream().anyMatch((operation) -> switch (operation.getRequestCase()) {
			case REQUEST_RANGE -> denied.test(KVGrpc.getRangeMethod().getFullMethodName());
			case REQUEST_PUT -> denied.test(KVGrpc.getPutMethod().getFullMethodName());
			case REQUEST_DELETE_RANGE -> denied.test(KVGrpc.getDeleteRangeMethod().getFullMethodName());
			case REQUEST_TXN -> contains(operation.getRequestTxn(), denied);
			case REQUEST_NOT_SET -> false;
		});
	}

	@Override
	public boolean isNonBlocking() {
		return true;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		if (this.refusedMethod.test(method)) {
			return Statuses.refuse(call, EtcdError.PERMISSION_DENIED.status());
		}
		ServerCall.Listener<Q> listener = next.startCall(call, headers);
		return this.checkedMethods.contains(method) ? new RequestCheck<>(call, listener) : listener;
	}

	private final class RequestCheck<Q> extends SimpleForwardingServerCallListener<Q> {

		private final ServerCall<Q, ?> call;

		private boolean refused;

		RequestCheck(ServerCall<Q, ?> call, ServerCall.Listener<Q> delegate) {
			super(delegate);
			this.call = call;
		}

		@Override
		public void onMessage(Q message) {
			this.refused |= CallRefusal.this.refusedRequest.test(message);
			if (!this.refused) {
				super.onMessage(message);
			}
		}

		@Override
		public void onHalfClose() {
			if (this.refused) {
				this.call.close(EtcdError.PERMISSION_DENIED.status(), new Metadata());
			}
			else {
				super.onHalfClose();
			}
		}

	}

}
