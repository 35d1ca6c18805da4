package dev.kvserver.conformance.cluster;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.Message;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.testing.DatabaseProxy;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;

/**
 * Processes of the command that share a new PostgreSQL. Each reaches it through a proxy
 * of its own.
 */
public final class DatabaseCluster extends ServerGroup {

	/**
	 * The processes of the database crash, but not the machine, so files need no sync.
	 * Commits are lost, though, unless the instances override the second setting.
	 */
	private final Postgres postgres = Postgres.create("fsync=off", "synchronous_commit=off");

	private final String database = this.postgres.createDatabase();

	private final String network = Ports.reserveNetwork();

	private final List<DatabaseProxy> proxies = new ArrayList<>();

	private final List<CommandProcess> instances = new ArrayList<>();

	/**
	 * Starts the database, but no instance.
	 * @param size the number of instances
	 * @param pooled how many of them connect through PgBouncer in transaction mode
	 */
	public DatabaseCluster(int size, int pooled) {
		super(size);
		int pooler = (pooled > 0) ? this.postgres.startPgBouncer() : 0;
		for (int i = 0; i < size; i++) {
			DatabaseProxy proxy = new DatabaseProxy((i < pooled) ? pooler : this.postgres.port());
			this.proxies.add(proxy);
			// With less heap, a watcher catches up in smaller steps than on etcd.
			this.instances
				.add(new CommandProcess(this.network + (i + 1), flags(this.postgres.url(this.database, proxy.port())))
					.withHeap("2g"));
		}
	}

	/** Returns the flags for a database of the tests. */
	public static List<String> flags(String url) {
		return List.of("--database-url=" + url, "--database-user=" + DatabaseServer.USER,
				"--database-password=" + DatabaseServer.PASSWORD, "--bcrypt-cost=4");
	}

	public Postgres postgres() {
		return this.postgres;
	}

	DatabaseProxy proxy(int instance) {
		return this.proxies.get(instance);
	}

	/**
	 * Returns a text that each append of an instance has, and no other statement: its
	 * member id, as it is in a row. The SQL of a prepared statement is only sent once.
	 */
	String signature(int instance) {
		Call status = Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
		List<? extends Message> responses = await("the status of instance " + instance)
			.until(() -> connection(instance).run(status).messages(), (messages) -> !messages.isEmpty());
		long id = ((StatusResponse) responses.get(0)).getHeader().getMemberId();
		return Batch.newBuilder().setWriter(id).build().toByteString().toString(StandardCharsets.ISO_8859_1);
	}

	@Override
	public CommandProcess member(int member) {
		return this.instances.get(member);
	}

	@Override
	Connection launch(int member) {
		return launch(member(member));
	}

	static Connection launch(CommandProcess instance) {
		instance.start();
		instance.awaitLog("ready to serve client requests");
		return new Connection(instance.host(), instance.port());
	}

	/** Blocks until the other instances have removed one from their list. */
	void awaitRemoval(int silent) {
		Call list = Call.of(ClusterGrpc.getMemberListMethod(),
				MemberListRequest.newBuilder().setLinearizable(true).build());
		await("the removal of instance " + silent).until(() -> connection(others(silent).get(0)).run(list)
			.messages()
			.stream()
			.flatMap((response) -> ((MemberListResponse) response).getMembersList().stream())
			.map(Member::getName)
			.toList(), (names) -> !names.isEmpty() && !names.contains(member(silent).host()));
	}

	/** Writes through an instance until a snapshot has replaced the present log. */
	void replaceLog(int writer) {
		long last = this.postgres.number(this.database, "SELECT MAX(seq) FROM kv_log");
		await("the deletion of the log").pollInterval(Duration.ofSeconds(1))
			.until(() -> write(writer, 1 << 20)
					&& this.postgres.number(this.database, "SELECT MIN(seq) FROM kv_log") > last);
	}

	@Override
	public void close() {
		super.close();
		this.proxies.forEach(DatabaseProxy::close);
		this.postgres.close();
	}

}
