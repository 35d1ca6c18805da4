package dev.kvserver.conformance.cases;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.kvserver.conformance.cases.Recorder.Answer;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.grpc.StorageVersions;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.testing.Ports;
import io.grpc.MethodDescriptor;

import static dev.kvserver.testing.Waiting.await;

/**
 * A cluster of three processes, to which a fourth one can be added, and their responses,
 * which are kept for the comparison. Members have numbers from 0.
 */
final class RecordedCluster implements AutoCloseable {

	static final int MEMBERS = 3;

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	/** Each cluster has its own addresses, so that no free ports are needed. */
	private final String network = Ports.reserveNetwork();

	private final Kind kind;

	private final List<ServerUnderTest> members = new ArrayList<>();

	private final List<Connection> connections = new ArrayList<>();

	private final List<Answer> answers = new ArrayList<>();

	RecordedCluster(Kind kind) {
		this.kind = kind;
		for (int i = 0; i < MEMBERS; i++) {
			this.members.add(kind.member(name(i), host(i), initialCluster(MEMBERS), false));
		}
		try {
			List<CompletableFuture<Void>> starts = this.members.stream()
				.map((member) -> CompletableFuture.runAsync(member::start))
				.toList();
			starts.forEach(CompletableFuture::join);
			this.members.forEach((member) -> this.connections.add(new Connection(member.port())));
			awaitMembers(MEMBERS);
		}
		catch (Throwable ex) {
			close();
			throw ex;
		}
	}

	private static String name(int member) {
		return "m" + member;
	}

	private String host(int member) {
		return this.network + (member + 1);
	}

	String peerUrl(int member) {
		return "http://" + host(member) + ":2380";
	}

	private String initialCluster(int size) {
		return IntStream.range(0, size)
			.mapToObj((member) -> name(member) + "=" + peerUrl(member))
			.collect(Collectors.joining(","));
	}

	/** Starts the fourth member, which must have been added. */
	void join() {
		ServerUnderTest member = this.kind.member(name(MEMBERS), host(MEMBERS), initialCluster(MEMBERS + 1), true);
		this.members.add(member);
		member.start();
		this.connections.add(new Connection(member.port()));
		awaitMembers(MEMBERS + 1);
	}

	/**
	 * Blocks until the first members know the names and client URLs of all, and all
	 * members have the version of the cluster. A learner does not list members.
	 */
	private void awaitMembers(int count) {
		await("names and client URLs").until(() -> IntStream.range(0, MEMBERS)
			.allMatch((member) -> members(member).stream()
				.filter((other) -> !other.getName().isEmpty() && other.getClientURLsCount() > 0)
				.count() == count));
		this.connections.forEach((connection) -> StorageVersions.await(connection, "3.7.0"));
	}

	void kill(int member) {
		this.members.get(member).kill();
	}

	/** The members as one of them knows them; none if it does not respond. */
	List<Member> members(int member) {
		Outcome outcome = run(member, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
		return outcome.isOk() ? ((MemberListResponse) outcome.message()).getMembersList() : List.of();
	}

	/** The id of a member. */
	long id(int member) {
		return status(member).getHeader().getMemberId();
	}

	StatusResponse status(int member) {
		return (StatusResponse) run(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
			.message();
	}

	/** Blocks until the first members agree on a leader, and returns its number. */
	int leader() {
		int[] leader = new int[1];
		await("a leader").until(() -> {
			List<Long> leaders = IntStream.range(0, MEMBERS)
				.mapToObj((member) -> status(member).getLeader())
				.distinct()
				.toList();
			leader[0] = IntStream.range(0, MEMBERS)
				.filter((member) -> leaders.contains(id(member)))
				.findFirst()
				.orElse(-1);
			return leaders.size() == 1 && leader[0] >= 0;
		});
		return leader[0];
	}

	private <T extends Message> Outcome run(int member, MethodDescriptor<T, ?> method, T request) {
		return this.connections.get(member).run(Call.of(method, request));
	}

	/** Sends a request to a member and keeps the response. */
	<T extends Message> Outcome ask(int member, MethodDescriptor<T, ?> method, T request) {
		return ask(member, Call.of(method, request));
	}

	/** Sends a request to a member and keeps the response. */
	Outcome ask(int member, Call call) {
		return keep(call, this.connections.get(member).run(call));
	}

	/** Repeats a request until it succeeds, and keeps that response. */
	<T extends Message> Message askUntilDone(int member, MethodDescriptor<T, ?> method, T request) {
		List<Outcome> outcomes = new ArrayList<>();
		await(method.getFullMethodName())
			.until(() -> outcomes.add(run(member, method, request)) && outcomes.get(outcomes.size() - 1).isOk());
		return keep(Call.of(method, request), outcomes.get(outcomes.size() - 1)).message();
	}

	/** Sends requests to a member at once and keeps the responses. */
	void askAll(int member, List<Call> calls) {
		List<CompletableFuture<Outcome>> outcomes = calls.stream().map(this.connections.get(member)::start).toList();
		for (int i = 0; i < calls.size(); i++) {
			keep(calls.get(i), Connection.join(outcomes.get(i)));
		}
	}

	/** Keeps the outcome of a call. */
	Outcome keep(Call call, Outcome outcome) {
		this.answers.add(new Answer(call, outcome));
		return outcome;
	}

	/** Keeps messages. */
	void keep(String what, List<? extends Message> messages) {
		this.answers.add(new Answer(what, messages));
	}

	/**
	 * Keeps the status and the content of the pages about the health of a member. The
	 * checks are in no order, since etcd walks a hash map. The explanation that only this
	 * server adds is left out.
	 */
	void health(int member) {
		for (String path : List.of("/health", "/health?serializable=true", "/livez?verbose", "/readyz?verbose",
				"/readyz")) {
			HttpRequest request = HttpRequest
				.newBuilder(URI.create("http://127.0.0.1:" + this.members.get(member).port() + path))
				.build();
			HttpResponse<String> response = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
			String body = response.body()
				.replaceAll("\\[-]server failed: .*\n", "")
				.lines()
				.sorted()
				.collect(Collectors.joining("\n"));
			keep(path, List.of(StringValue.of(response.statusCode() + " " + body)));
		}
	}

	Connection connection(int member) {
		return this.connections.get(member);
	}

	List<Answer> answers() {
		return this.answers;
	}

	@Override
	public void close() {
		this.connections.forEach(Connection::close);
		this.members.forEach(ServerUnderTest::close);
	}

	/** Creates the members of a cluster. */
	@FunctionalInterface
	interface Kind {

		ServerUnderTest member(String name, String host, String initialCluster, boolean joining);

	}

}
