package dev.kvserver.console.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.MetadataUtils;

/** An engine with the service Inspect behind the interceptors of the client port. */
final class InspectedServer implements AutoCloseable {

	private final Engine engine;

	private final InProcessPort port;

	private final ManagedChannel channel;

	InspectedServer(KvServerOptions.Builder builder, ServerInterceptor... added) {
		KvServerOptions options = builder
			.auth(AuthOptions.builder()
				.token("simple")
				.tokenTimeToLive(AuthOptions.DEFAULTS.tokenTimeToLive())
				.bcryptCost(4)
				.build())
			.build();
		this.engine = Engine.open(options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE, () -> {
		});
		Services services = Services.forClients(options, this.engine, List::of);
		List<ServerServiceDefinition> definitions = new ArrayList<>(services.bind());
		definitions.add(services.inspect(() -> null));
		String name = UUID.randomUUID().toString();
		this.port = new InProcessPort(name,
				KvPort.intercept(definitions, Services.interceptors(this.engine, List.of(added), null, false)));
		this.port.start();
		this.channel = InProcessChannelBuilder.forName(name).directExecutor().build();
	}

	/** Each character is one byte. */
	static ByteString bytes(String text) {
		return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
	}

	/** Returns "OK", or the code and the text of the failure. */
	static String outcome(Runnable call) {
		try {
			call.run();
			return "OK";
		}
		catch (StatusRuntimeException ex) {
			return String.valueOf(ex.getMessage());
		}
	}

	Engine engine() {
		return this.engine;
	}

	KvStore store() {
		return this.engine.embedded();
	}

	long put(String key, String value, long lease) {
		PutRequest put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease).build();
		return store().put(put).join().getHeader().getRevision();
	}

	void grant(long lease) {
		store().leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build()).join();
	}

	InspectGrpc.InspectBlockingStub anonymous() {
		return InspectGrpc.newBlockingStub(this.channel);
	}

	/** Enables auth with the users root and "reader", who may read these ranges. */
	void enableAuth(List<List<String>> readable) {
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.channel);
		for (String user : List.of("root", "reader")) {
			auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
			auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
			auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
		}
		readable.forEach((range) -> permit(Permission.Type.READ, range.get(0), range.get(1)));
		permit(Permission.Type.WRITE, "\0", "\0");
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
	}

	private void permit(Permission.Type type, String key, String end) {
		AuthGrpc.newBlockingStub(this.channel)
			.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
				.setName("reader")
				.setPerm(Permission.newBuilder().setPermType(type).setKey(bytes(key)).setRangeEnd(bytes(end)))
				.build());
	}

	InspectGrpc.InspectBlockingStub login(String user) {
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
				AuthGrpc.newBlockingStub(this.channel)
					.authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
					.getToken());
		return anonymous().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
		this.port.close();
		this.engine.close();
	}

}
