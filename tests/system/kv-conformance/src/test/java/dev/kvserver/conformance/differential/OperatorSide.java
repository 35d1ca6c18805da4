package dev.kvserver.conformance.differential;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.grpc.Texts;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;

/**
 * One of two servers in a history with members. The ids and addresses of members differ
 * between the servers, so they are replaced by common names.
 */
final class OperatorSide implements AutoCloseable {

	/** The name of the server's own member. */
	static final String SELF = "SELF";

	/** The peer URL of the server, which is the same on both sides. */
	static final String PEER_URL = "http://127.0.0.1:10000";

	private static final int LINES_SHOWN = 5;

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	private final ServerUnderTest server;

	/** The ids by name, with those of removed members. */
	private final Map<String, Long> ids = new LinkedHashMap<>();

	private Connection connection;

	OperatorSide(ServerUnderTest server) {
		this.server = server;
		this.connection = new Connection(server.port());
		long self = ((MemberListResponse) run(
				Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()))
			.message()).getMembers(0).getID();
		this.ids.put(SELF, self);
		run(Call.of(ClusterGrpc.getMemberUpdateMethod(),
				MemberUpdateRequest.newBuilder().setID(self).addPeerURLs(PEER_URL).build()))
			.message();
	}

	/** Kills the server and restarts it. */
	void restart() {
		this.connection.close();
		this.server.kill();
		this.server.start();
		this.connection = new Connection(this.server.port());
	}

	/** Calls the server. An added member gets a name. */
	Outcome run(Call call) {
		Outcome outcome = this.connection.run(call);
		if (call.method() == ClusterGrpc.getMemberAddMethod() && outcome.isOk()) {
			MemberAddResponse added = (MemberAddResponse) outcome.message();
			this.ids.put(learner(this.ids.size() - 1), added.getMember().getID());
		}
		return outcome;
	}

	/**
	 * Returns the name of a learner.
	 * @param number the number, from 0
	 */
	static String learner(int number) {
		return "LEARNER_" + number;
	}

	/** Returns the id of a member by its name or id. */
	long id(String name) {
		Long id = this.ids.get(name);
		return (id != null) ? id : Long.parseLong(name);
	}

	/**
	 * Returns a line for each member, alarm and error in a response. They are sorted,
	 * since their order depends on the ids.
	 */
	List<String> members(Outcome outcome) {
		List<String> lines = new ArrayList<>();
		for (Message message : outcome.messages()) {
			message.getAllFields().forEach((field, value) -> {
				if (isAboutMembers(field)) {
					for (Object element : field.isRepeated() ? (List<?>) value : List.of(value)) {
						lines.add(field.getName() + " " + named((element instanceof Message part) ? Texts.oneLine(part)
								: Texts.oneSpace(element.toString())));
					}
				}
			});
		}
		lines.sort(null);
		return lines;
	}

	/** Returns the response without the parts that {@link #members} returns. */
	static Outcome withoutMembers(Outcome outcome) {
		return new Outcome(outcome.messages().stream().map(OperatorSide::withoutMembers).toList(), outcome.code(),
				outcome.text());
	}

	private static Message withoutMembers(Message message) {
		Message.Builder builder = message.toBuilder();
		message.getAllFields().keySet().stream().filter(OperatorSide::isAboutMembers).forEach(builder::clearField);
		return builder.build();
	}

	private static boolean isAboutMembers(FieldDescriptor field) {
		return List.of("alarms", "errors", "member", "members").contains(field.getName());
	}

	private String named(String text) {
		String named = text.replaceAll("http://[^:]+:" + this.server.port() + "\\b", "CLIENT_URL");
		for (Map.Entry<String, Long> id : this.ids.entrySet()) {
			named = named.replaceAll("\\b" + Long.toUnsignedString(id.getValue()) + "\\b", id.getKey());
		}
		return named;
	}

	/** Sends an HTTP request and returns the status, content type and body. */
	String get(String path) {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + path))
			.build();
		HttpResponse<String> response = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
		List<String> lines = new ArrayList<>(response.body().lines().toList());
		lines.sort(null);
		return response.statusCode() + " " + response.headers().map().getOrDefault("content-type", List.of()) + " "
				+ response.body().length() + " " + String.join("\n", lines);
	}

	/** Returns the end of the server's output. */
	@Override
	public String toString() {
		List<String> lines = this.server.output();
		return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
	}

	@Override
	public void close() {
		this.connection.close();
	}

}
