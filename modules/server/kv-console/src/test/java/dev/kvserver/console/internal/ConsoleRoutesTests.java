package dev.kvserver.console.internal;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.google.api.AnnotationsProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.kvserver.console.internal.ConsoleServer.Reply;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.inspectpb.InspectProto;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.extension.KvServerExtensions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Calls each route of the console as each kind of caller. */
class ConsoleRoutesTests {

	/** The key "b" in Base64, which alice may not read. */
	private static final String HIDDEN = "Yg==";

	/**
	 * The method, the results for nobody, for alice and for root in a read-only console,
	 * and the request.
	 */
	static final List<Route> ROUTES = """
			Range                login  denied ok     {"key":"Yg=="}
			Txn                  login  denied denied {"success":[{"requestPut":{"key":"Yg=="}}]}
			Txn                  login  denied ok     {"success":[{"requestRange":{"key":"Yg=="}}]}
			Txn                  login  ok     denied {"success":[{"requestPut":{"key":"YS94"}}]}
			Compact              login  denied denied {"revision":1}
			DeleteRange          login  denied denied {"key":"Yg=="}
			Watch                login  denied ok     {"createRequest":{"key":"Yg=="}}
			LeaseGrant           login  ok     denied {"TTL":60}
			LeaseRevoke          login  denied denied {"ID":7}
			LeaseTimeToLive      login  denied ok     {"ID":7,"keys":true}
			Authenticate         ok     ok     ok     {"name":"alice","password":"secret"}
			UserAdd              login  denied denied {"name":"bob","password":"secret"}
			UserGet              login  denied ok     {"name":"root"}
			UserList             login  denied ok     {}
			UserDelete           login  denied denied {"name":"alice"}
			UserChangePassword   login  denied denied {"name":"root","password":"other"}
			UserGrantRole        login  denied denied {"user":"alice","role":"root"}
			UserRevokeRole       login  denied denied {"name":"alice","role":"a"}
			RoleAdd              login  denied denied {"name":"b"}
			RoleGet              login  denied ok     {"role":"root"}
			RoleList             login  denied ok     {}
			RoleDelete           login  denied denied {"role":"a"}
			RoleGrantPermission  login  denied denied {"name":"a","perm":{"key":"Yg=="}}
			RoleRevokePermission login  denied denied {"role":"a","key":"YS8=","range_end":"YTA="}
			MemberRemove         login  denied denied {"ID":1}
			MemberPromote        login  denied denied {"ID":1}
			Alarm                login  ok     ok     {}
			Alarm                login  denied denied {"action":"DEACTIVATE","alarm":"NOSPACE"}
			Defragment           login  denied denied {}
			Snapshot             login  denied ok     {}
			MoveLeader           login  denied denied {"targetID":1}
			Overview             login  ok     ok     {}
			Children             login  ok     ok     {}
			Search               login  ok     ok     {}
			History              login  ok     ok     {}
			Difference           login  ok     ok     {"from_revision":1}
			Difference           login  ok     ok     {"from_revision":1,"undo":true}
			Leases               login  ok     ok     {}
			Queues               login  ok     ok     {}
			Load                 login  denied ok     {}
			BackUp               login  denied denied {}
			""".lines().map(Route::of).toList();

	@AutoClose
	private static final ConsoleServer WRITABLE = open(false);

	@AutoClose
	private static final ConsoleServer READ_ONLY = open(true);

	private static ConsoleServer open(boolean readOnly) {
		return ConsoleServer.open(ConsoleServer.options().auth(ConsoleServer.USERS), readOnly, KvServerExtensions.NONE);
	}

	@BeforeAll
	static void addHiddenKey() throws Exception {
		WRITABLE.server()
			.store()
			.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(3_600).build())
			.toCompletableFuture()
			.get();
		WRITABLE.server()
			.store()
			.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).setLease(7).build())
			.toCompletableFuture()
			.get();
	}

	@ParameterizedTest
	@FieldSource("ROUTES")
	void callHasThePermissionsOfItsUser(Route route) throws Exception {
		Reply anonymous = WRITABLE.call(route.path(), route.json());
		Reply restricted = WRITABLE.call(route.path(), route.json(), WRITABLE.login("alice"));
		Reply readOnly = READ_ONLY.call(route.path(), route.json(), READ_ONLY.login("root"));
		assertThat(Stream.of(anonymous, restricted, readOnly).map(ConsoleRoutesTests::outcome))
			.containsExactlyElementsOf(route.outcomes());
		assertThat(anonymous.body() + restricted.body()).doesNotContain('"' + HIDDEN + '"');
		assertThat(List.of(anonymous, restricted, readOnly)).allSatisfy((reply) -> {
			assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
			assertThat(reply.header("Cache-Control")).isEqualTo("no-store");
		});
	}

	/** Streams report errors in a message. */
	private static String outcome(Reply reply) {
		if (reply.body().contains("etcdserver: user name is empty")) {
			return "login";
		}
		if (reply.body().contains("etcdserver: permission denied")) {
			return "denied";
		}
		return (reply.status() == 200 && !reply.body().matches(".*\"(error|canceled)\".*")) ? "ok" : reply.body();
	}

	@ParameterizedTest
	@FieldSource("ROUTES")
	void otherOriginIsRefusedEvenWithTheTokenOfRoot(Route route) throws Exception {
		String[] token = WRITABLE.login("root");
		Reply reply = WRITABLE.call(route.path(), route.json(), token[0], token[1], "Origin", "https://evil.example");
		assertThat(reply.status()).isEqualTo(403);
		assertThat(reply.body()).contains("another origin");
		assertThat(reply.headers().map().keySet()).noneMatch((name) -> name.startsWith("access-control"));
	}

	@Test
	void everyMethodOfTheConsoleHasACaseAndNoOtherHasARoute() throws Exception {
		Set<String> listed = new KvConsole(false).webUi().methods();
		assertThat(methods().flatMap((method) -> names(method).stream())).containsAll(listed);
		for (MethodDescriptor method : methods().toList()) {
			boolean isListed = names(method).stream().anyMatch(listed::contains);
			assertThat(ROUTES.stream().anyMatch((route) -> route.method().equals(method.getName())))
				.as("a case for " + method.getName())
				.isEqualTo(isListed);
			if (!isListed) {
				assertThat(WRITABLE.call(path(method), "{}").status()).as(method.getName()).isEqualTo(404);
			}
		}
	}

	private static List<String> names(MethodDescriptor method) {
		return List.of(method.getService().getFullName() + '/' + method.getName(),
				method.getService().getFullName() + "/*");
	}

	private static Stream<MethodDescriptor> methods() {
		return Stream
			.of(PutRequest.getDescriptor().getFile(), LockRequest.getDescriptor().getFile(),
					CampaignRequest.getDescriptor().getFile(), InspectProto.getDescriptor())
			.flatMap((file) -> file.getServices().stream())
			.flatMap((service) -> service.getMethods().stream())
			.filter((method) -> method.getOptions().hasExtension(AnnotationsProto.http));
	}

	private static String path(MethodDescriptor method) {
		return method.getOptions().getExtension(AnnotationsProto.http).getPost().substring("/v3/".length());
	}

	record Route(String method, List<String> outcomes, String json) {

		static Route of(String line) {
			List<String> words = List.of(line.split(" +", -1));
			return new Route(words.get(0), words.subList(1, 4), words.get(4));
		}

		String path() {
			return ConsoleRoutesTests
				.path(methods().filter((each) -> each.getName().equals(this.method)).findFirst().orElseThrow());
		}

	}

}
