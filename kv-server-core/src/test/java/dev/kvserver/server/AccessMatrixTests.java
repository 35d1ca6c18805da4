package dev.kvserver.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.AccessCell.AccessCaller;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Calls every method in all relevant variants with callers of different permissions.
 */
class AccessMatrixTests {

	private static final long DEADLINE_SECONDS = 60;

	private final AuthServer auth = AuthServer.open();

	private final List<AccessCell> cells = new AccessCells(this.auth.server().store()).all();

	private final Map<AccessCaller, Channel> channels = new HashMap<>();

	@BeforeEach
	void addCallers() {
		AccessCaller.addAll(this.auth);
		for (AccessCaller caller : AccessCaller.all()) {
			String token = caller.token(this.auth);
			this.channels.put(caller, token.isEmpty() ? this.auth.anonymous() : this.auth.with(token));
		}
	}

	@AfterEach
	void close() {
		this.auth.close();
	}

	@Test
	void everyMethodOfEveryServiceIsInTheMatrix() {
		Set<String> asked = new TreeSet<>();
		this.cells.forEach((cell) -> asked.add(cell.method().getFullMethodName()));
		Set<String> declared = new TreeSet<>();
		for (ServiceDescriptor service : AccessCells.services()) {
			for (MethodDescriptor<?, ?> method : service.getMethods()) {
				declared.add(AccessCells.declaredName(method));
			}
		}
		assertThat(asked).isEqualTo(declared);
	}

	@Test
	@Tag("integration")
	void callsAreAllowedExactlyWithTheirPermissions() throws Exception {
		List<String> wrong = new ArrayList<>();
		for (AccessCell cell : this.cells) {
			for (AccessCaller caller : AccessCaller.all()) {
				String refusal = call(cell, caller);
				if (refusal.isEmpty() != cell.isAllowedFor(caller)) {
					wrong.add(cell + " by " + caller + ": " + (refusal.isEmpty() ? "allowed" : refusal));
				}
			}
		}
		assertThat(wrong).isEmpty();
	}

	/**
	 * Callers without valid credentials get the same error for all methods, except for
	 * {@code Observe}.
	 */
	@Test
	void missingAndInvalidCredentialsAreReported() throws Exception {
		for (AccessCell cell : this.cells) {
			for (AccessCaller caller : AccessCaller.all()) {
				if (!caller.known() && !cell.isAllowedFor(caller) && !observes(cell.method())) {
					String expected = caller.invalidToken() ? "etcdserver: invalid auth token"
							: "etcdserver: user name is empty";
					assertThat(call(cell, caller)).as(cell.toString()).isEqualTo(expected);
				}
			}
		}
	}

	/** Returns the error for missing permissions; empty if the call is allowed. */
	private String call(AccessCell cell, AccessCaller caller) throws Exception {
		MethodDescriptor<Message, Message> method = untyped(cell.method());
		TestCall<Message, Message> call = new TestCall<>(requireNonNull(this.channels.get(caller)).newCall(method,
				CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)));
		call.read(1);
		call.send(cell.request().get());
		call.halfClose();
		Object first = call.take();
		call.cancel();
		if (first instanceof Status status) {
			return (observes(method) && status.isOk()) ? "no response" : reason(status);
		}
		return (first instanceof WatchResponse watch) ? reason(watch) : "";
	}

	/** Whether the stream ends without an error if the permission is missing. */
	private static boolean observes(MethodDescriptor<?, ?> method) {
		return method.getFullMethodName().endsWith("/Observe");
	}

	private static String reason(WatchResponse response) {
		return reason(response.getCancelReason().replaceFirst("^rpc error: code = \\w+ desc = ", ""));
	}

	private static String reason(Status status) {
		return reason(Objects.toString(status.getDescription(), ""));
	}

	private static String reason(String text) {
		return AccessCells.REFUSALS.contains(text) ? text : "";
	}

	@SuppressWarnings("unchecked")
	private static MethodDescriptor<Message, Message> untyped(MethodDescriptor<?, ?> method) {
		return (MethodDescriptor<Message, Message>) method;
	}

}
