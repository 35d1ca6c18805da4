package dev.kvserver.v2.internal;

import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Striped;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonObject;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import io.grpc.StatusRuntimeException;

/** {@code /v2/keys}, and its counters in {@code /v2/stats/store}. Thread-safe. */
final class KeysEndpoint {

	private static final int TURN_SECONDS = 5;

	private final KeyLayout layout;

	private final PrivilegedCalls privileged;

	private final Clock clock;

	/** Serializes POSTs to a directory, which would otherwise choose the same name. */
	private final Striped<Lock> turns = Striped.lock(256);

	private final AtomicLongMap<Action> successes = AtomicLongMap.create();

	private final AtomicLongMap<Action> failures = AtomicLongMap.create();

	KeysEndpoint(KeyLayout layout, PrivilegedCalls privileged, Clock clock) {
		this.layout = layout;
		this.privileged = privileged;
		this.clock = clock;
	}

	KvHttpResponse handle(KvHttpRequest query, UserCalls caller, ServiceCalls calls) {
		Replies.requireMethod(query, "HEAD", "GET", "PUT", "POST", "DELETE");
		KeysRequest request = new KeysRequest(query);
		try {
			if (request.wait) {
				HttpStream body = new WaitRequest(this.layout, this.privileged, request, this.clock).start(caller,
						calls);
				return Replies.keys(200, caller.header(), body);
			}
			return counted(request, caller, calls);
		}
		catch (StatusRuntimeException ex) {
			throw V2Error.of(ex);
		}
		catch (KvException ex) {
			throw V2Error.INTERNAL.of(String.valueOf(ex.getMessage()), 0);
		}
	}

	private KvHttpResponse counted(KeysRequest request, UserCalls caller, ServiceCalls calls) {
		try {
			KvHttpResponse reply = (request.action == Action.GET) ? get(request, caller, calls)
					: write(request, caller, calls);
			this.successes.incrementAndGet(request.action);
			return reply;
		}
		catch (V2Exception ex) {
			this.failures.incrementAndGet(request.action);
			throw ex;
		}
	}

	private KvHttpResponse get(KeysRequest request, UserCalls caller, ServiceCalls calls) {
		NodeReader lookup = new NodeReader(this.layout, caller, request.path, request.quorum);
		Tree tree = lookup.list(request.recursive, true);
		Node node = tree.node(request.path);
		if (node == null) {
			throw lookup.notFound();
		}
		return calls.withBody(Replies.keys(200, caller.header(), null),
				NodeJson.of(node, tree, request.recursive, this.clock.now()));
	}

	private KvHttpResponse write(KeysRequest request, UserCalls caller, ServiceCalls calls) {
		NodeWrite write = new NodeWrite(this.layout, this.privileged, caller, request, this.clock.now());
		NodeChange change = request.ordered ? inTurn(write, request.path, caller) : write.run();
		this.privileged.shorten(write.lease(), request.ttl);
		return calls.withBody(Replies.keys((change.previous() == null) ? 201 : 200, caller.header(), null),
				NodeJson.of(change, !request.noValueOnSuccess || request.action.deletes()));
	}

	private NodeChange inTurn(NodeWrite write, String path, UserCalls caller) {
		// Trigger any login before locking, so that other requests do not wait for it.
		new NodeReader(this.layout, caller, path, false).read(false);
		Lock turn = this.turns.get(path);
		if (!Uninterruptibles.tryLockUninterruptibly(turn, TURN_SECONDS, TimeUnit.SECONDS)) {
			throw V2Error.INTERNAL.of(EtcdError.TIMEOUT.text(), 0);
		}
		try {
			return write.run();
		}
		finally {
			turn.unlock();
		}
	}

	KvHttpResponse stats(KvHttpRequest query, UserCalls caller) {
		Replies.requireMethod(query, "GET");
		// Checks the login.
		caller.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
		JsonObject json = new JsonObject();
		for (Action action : EnumSet.complementOf(EnumSet.of(Action.EXPIRE))) {
			String name = action.text() + ((action == Action.GET || action == Action.SET) ? "s" : "");
			json.addProperty(name + "Success", this.successes.get(action));
			json.addProperty(name + "Fail", this.failures.get(action));
		}
		// These are not measured, but clients expect the fields.
		json.addProperty("expireCount", 0);
		json.addProperty("watchers", 0);
		return Replies.json(200, json);
	}

}
