package dev.kvserver.test.internal.server;

import java.util.EnumSet;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/** Fails the calls that a test has chosen. Thread-safe. */
final class InjectedFailures implements NonBlockingInterceptor {

	/** The pending failures, keyed by full method name. */
	private final Map<String, Queue<Status>> failures = new ConcurrentHashMap<>();

	void add(String method, String error) {
		Status status = status(error);
		this.failures.computeIfAbsent(fullName(method), (name) -> new ConcurrentLinkedQueue<>()).add(status);
	}

	private static String fullName(String method) {
		Map<String, String> known = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
		Stream
			.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
					AuthGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
					MaintenanceGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor(),
					LockGrpc.getServiceDescriptor())
			.flatMap((service) -> service.getMethods().stream())
			.forEach((each) -> known.put(each.getBareMethodName(), each.getFullMethodName()));
		return find("method", method.replace("_", ""), known);
	}

	private static Status status(String error) {
		Map<String, Status> known = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
		for (Status.Code code : EnumSet.complementOf(EnumSet.of(Status.Code.OK))) {
			known.put(code.name(), code.toStatus().withDescription("injected by the test"));
		}
		for (EtcdError each : EtcdError.values()) {
			known.put(each.name(), each.status());
		}
		return find("error", error, known);
	}

	private static <T> T find(String parameter, String name, Map<String, T> known) {
		T found = known.get(name);
		if (found == null) {
			throw new IllegalArgumentException(parameter + ": " + name + " (expected: one of " + known.keySet() + ")");
		}
		return found;
	}

	void clear() {
		this.failures.clear();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Queue<Status> waiting = this.failures.get(call.getMethodDescriptor().getFullMethodName());
		Status failure = (waiting != null) ? waiting.poll() : null;
		if (failure == null) {
			return next.startCall(call, headers);
		}
		call.close(failure, new Metadata());
		return new ServerCall.Listener<>() {
		};
	}

}
