package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.proto.inspectpb.Application;
import dev.kvserver.proto.inspectpb.Feature;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.inspectpb.Interval;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import dev.kvserver.spring.boot.internal.config.ConfigImport;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Adds information about the application to the console's overview. This class is an
 * interceptor, so the information only reaches callers who have passed all checks. For
 * the same reason, the information is added even if this instance forwards the call.
 */
final class ApplicationOverview implements NonBlockingInterceptor {

	private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

	private final SingletonBeanRegistry beans;

	/**
	 * The names of the client beans. The port opens before these beans exist, and this
	 * interceptor must not trigger their creation.
	 */
	private final List<String> clients;

	private final List<String> imports;

	private final Application settings;

	private final List<String> interceptors;

	ApplicationOverview(ApplicationContext context, List<String> interceptors) {
		this.interceptors = interceptors;
		this.beans = (SingletonBeanRegistry) context.getAutowireCapableBeanFactory();
		this.clients = List.of(context.getBeanNamesForType(KvClient.class, false, false));
		this.imports = List.of(context.getBeanNamesForType(ConfigImport.class, false, false));
		this.settings = settings(context.getEnvironment());
	}

	private static Application settings(Environment environment) {
		String[] active = environment.getActiveProfiles();
		return Application.newBuilder()
			.setName(environment.getProperty("spring.application.name", ""))
			.addAllProfiles(List.of((active.length > 0) ? active : environment.getDefaultProfiles()))
			.setNamespace(environment.getProperty("kv.client.namespace", ""))
			.build();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!call.getMethodDescriptor()
			.getFullMethodName()
			.equals(InspectGrpc.getOverviewMethod().getFullMethodName())) {
			return next.startCall(call, headers);
		}
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			@Override
			@SuppressWarnings("unchecked")
			public void sendMessage(A message) {
				super.sendMessage((A) complete((OverviewResponse) message));
			}

		}, headers);
	}

	private OverviewResponse complete(OverviewResponse overview) {
		Application.Builder application = this.settings.toBuilder();
		List<Interval> readable = overview.getViewer().getReadableList();
		for (String name : this.imports) {
			if (this.beans.getSingleton(name) instanceof ConfigImport config) {
				application.setConfigPrefix(application.getNamespace() + config.prefix())
					.setConfigFormat(config.format());
			}
		}
		for (String name : this.clients) {
			if (this.beans.getSingleton(name) instanceof KvClient client) {
				addFeatures(application, client, readable);
				if (overview.getViewer().getRoot()) {
					addBudgets(application, client);
				}
			}
		}
		if (overview.getViewer().getRoot()) {
			application.addAllInterceptors(this.interceptors);
		}
		return overview.toBuilder().setApplication(application).build();
	}

	private static void addFeatures(Application.Builder application, KvClient client, List<Interval> readable) {
		ClientInternals.of(client).features().all().forEach((location, names) -> {
			ByteString prefix = ByteString.copyFromUtf8(location.prefix());
			if (readable.stream().anyMatch((range) -> range.getKey().startsWith(prefix) || contains(range, prefix))) {
				boolean whole = readable.stream().anyMatch((range) -> containsAll(range, prefix));
				application.addFeatures(Feature.newBuilder()
					.setKind(text(location.kind()))
					.setPrefix(prefix)
					.addAllNames(whole ? names : List.of()));
			}
		});
	}

	private static void addBudgets(Application.Builder application, KvClient client) {
		ClientParts parts = ClientInternals.of(client);
		for (Budget budget : parts.budgets().all()) {
			Budget.Figures figures = budget.figures();
			if (figures != null) {
				application.addBudgetsBuilder()
					.setKind(budget.kind().tag())
					.setPrefix(ByteString.copyFromUtf8(parts.store().namespace() + budget.prefix()))
					.setUsedBytes(figures.usedBytes())
					.setLimitBytes(figures.limitBytes())
					.setEvictionCount(budget.evictionCount())
					.setRefusalCount(budget.refusalCount());
			}
		}
	}

	private static boolean contains(Interval range, ByteString key) {
		return ORDER.compare(range.getKey(), key) <= 0
				&& (range.getRangeEnd().isEmpty() || ORDER.compare(key, range.getRangeEnd()) < 0);
	}

	private static boolean containsAll(Interval range, ByteString prefix) {
		return contains(range, prefix) && (range.getRangeEnd().isEmpty() || !range.getRangeEnd().startsWith(prefix));
	}

	private static String text(Enum<?> constant) {
		return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
	}

}
