package dev.kvserver.raft.internal.forwarding;

import java.util.List;
import java.util.function.Supplier;

import io.grpc.ServiceDescriptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.CompositeInterceptor;
import dev.kvserver.server.internal.engine.serving.FailureInterceptor;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.service.guard.LeaseLookup;
import dev.kvserver.server.internal.service.lease.RevocationCondition;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;

/**
 * The services of the peer port for forwarded calls. Calls from another replica's
 * application have all permissions, like the embedded store. Calls from its clients have
 * already passed the first interceptors on that replica.
 */
public final class ReplicaServices {

	private ReplicaServices() {
	}

	public static AttachedServices of(KvServerOptions options, Supplier<List<String>> clientUrls,
			Supplier<@Nullable KvClusterStatus> cluster) {
		List<ServiceDescriptor> offered = Services.descriptors(options);
		offered.addAll(List.of(ReportedCaller.SERVICE, InspectGrpc.getServiceDescriptor(), LeaseLookup.SERVICE));
		return new AttachedServices(offered, (engine) -> {
			Services services = Services.withoutPort(options, engine, clientUrls);
			services.add(ReportedCaller.service(engine.auth().authorizer()));
			services.add(services.inspect(cluster));
			services.add(LeaseLookup.of(engine.lessor(), engine.barrier()).service(engine.largeResponses()));
			return services;
		}, (engine) -> List.of(new Services.Choice((call, headers) -> ReportedCaller.isIn(headers), ofForwarded(engine),
				Services.ofEmbedder(engine))));
	}

	private static CompositeInterceptor ofForwarded(Engine engine) {
		return new CompositeInterceptor(List.of(new ResponseSizeInterceptor(), RevocationCondition::provide,
				new FailureInterceptor(engine.failure()::isBroken),
				new CompositeInterceptor(engine.replication().interceptors()),
				ReportedCaller.interceptor(engine.auth().store())));
	}

}
