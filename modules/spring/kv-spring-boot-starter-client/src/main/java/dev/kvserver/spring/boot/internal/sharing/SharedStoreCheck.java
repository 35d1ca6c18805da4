package dev.kvserver.spring.boot.internal.sharing;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.ServerMode;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Checks that features that need a shared store are not used with a private store. In a
 * {@link Deployment}, declaring a {@link SharedFeature} causes startup to fail, and a
 * feature that no bean reveals fails when it is used. In all other cases, one warning is
 * logged when the client reports the first use of a shared feature.
 * <p>
 * The check runs when all beans exist, but before requests and jobs are accepted. By
 * then, a single server has written its data directory, and the replicas could no longer
 * simply form a cluster. The server therefore also runs the check before it opens, and
 * fails early if the bean definitions alone reveal the problem.
 */
public final class SharedStoreCheck implements SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(SharedStoreCheck.class);

	private static final Pattern LOOPBACK = Pattern
		.compile("(?i)(\\w+://)?(localhost|127(\\.\\d+){3}|0\\.0\\.0\\.0|\\[[0:]+1?])([:/].*)?");

	private static final boolean RAFT_PRESENT = ClassUtils.isPresent("dev.kvserver.raft.internal.RaftProvider",
			SharedStoreCheck.class.getClassLoader());

	private static final String CHOICES = """
			Choose one (see docs/operate/deployment.md):
			1. The application's PostgreSQL, MySQL or MariaDB: use 'dev.kvserver:kv-spring-boot-starter-jdbc', and set \
			'spring.datasource.url' and 'kv.encryption.secret'.
			2. A cluster: %sset 'kv.cluster.secret'. Run a StatefulSet with \
			a volume at /var/lib/kv, or set 'kv.cluster.members', 'kv.server.name' and 'kv.server.store.data-dir'. \
			A pod that has the data of a single server also needs 'kv.cluster.size'.
			3. An external server: set 'kv.server.mode=external' and 'kv.client.endpoints'.
			4. Only one instance at a time, also during updates: set 'kv.server.mode=standalone'."""
		.formatted(RAFT_PRESENT ? "" : "add 'dev.kvserver:kv-server-raft' and ");

	/**
	 * Replaces {@link #CHOICES} in the warning, which mostly appears on a developer's
	 * machine.
	 */
	private static final String HINT = "See docs/operate/deployment.md to share it, "
			+ "or set 'kv.server.mode=standalone' for a single instance";

	private final ConfigurableListableBeanFactory factory;

	private final DeclaredBeans beans;

	private final Environment environment;

	public SharedStoreCheck(ConfigurableListableBeanFactory factory, Environment environment) {
		this.factory = factory;
		this.beans = new DeclaredBeans(factory);
		this.environment = environment;
	}

	/** Whether none of these addresses or URLs leads to another host. Does not block. */
	public static boolean areLocal(List<String> addresses) {
		return addresses.stream().allMatch(LOOPBACK.asMatchPredicate());
	}

	/**
	 * Called before opening a server that is not shared with other hosts.
	 * @throws InvalidPropertiesException if the application must not start
	 */
	public void beforePrivateServerOpens() {
		String deployment = Deployment.evidence(this.factory, this.environment);
		if (deployment == null || isStandalone() || !usesConnectionDetails()
				|| !this.beans.isAutoConfigured(KvConnectionDetails.class)) {
			return;
		}
		// Bind only the endpoints. The properties bean must be bound later, since its
		// values can refer to the server's port.
		if (areLocal(Binder.get(this.environment)
			.bind("kv.client.endpoints", Bindable.listOf(String.class))
			.orElseGet(List::of))) {
			reject(declaredFeatures(), deployment);
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		KvClient bean = isStandalone() ? null : this.factory.getBeanProvider(KvClient.class).getIfUnique();
		if (bean == null) {
			return;
		}
		ClientParts parts = ClientInternals.of(bean);
		Sharing sharing = sharing(parts.store().external() != null);
		if (sharing == Sharing.SHARED) {
			return;
		}
		if (sharing == Sharing.SIDECAR && Deployment.platform(this.environment) == null) {
			return;
		}
		String declared = declaredFeatures();
		String deployment = Deployment.evidence(this.factory, this.environment);
		if (sharing == Sharing.PRIVATE && deployment != null) {
			reject(declared, deployment);
			parts.features().checkWith((used) -> reject(used, deployment));
		}
		if (!declared.isEmpty()) {
			parts.features().mention(declared);
		}
		// In a context hierarchy, only the context that defines the client warns.
		if (this.beans.has(KvClient.class)) {
			parts.features().onFirstUse((used) -> warn(sharing, declared.isEmpty() ? used : declared));
		}
	}

	private boolean isStandalone() {
		return ServerMode.of(this.environment) == ServerMode.STANDALONE;
	}

	private boolean usesConnectionDetails() {
		return this.beans.isAutoConfigured(KvClient.class) && this.beans.isAutoConfigured(KvStore.class);
	}

	private Sharing sharing(boolean remote) {
		if (remote && !(usesConnectionDetails()
				&& areLocal(this.factory.getBean(KvConnectionDetails.class).getEndpoints()))) {
			return Sharing.SHARED;
		}
		EmbeddedServer server = this.factory.getBeanProvider(EmbeddedServer.class).getIfUnique();
		if (server != null) {
			return server.isPrivate() ? Sharing.PRIVATE : Sharing.SHARED;
		}
		return remote ? Sharing.SIDECAR : Sharing.SHARED;
	}

	private String declaredFeatures() {
		return this.factory.getBeanProvider(SharedFeature.class)
			.stream()
			.filter((feature) -> feature.declared().test(this.beans))
			.map(SharedFeature::name)
			.sorted()
			.collect(Collectors.joining(", "));
	}

	private static void reject(String features, String deployment) {
		if (!features.isEmpty()) {
			throw new InvalidPropertiesException(
					problem(features) + " It " + deployment + ", so a second instance can start at any time.", CHOICES);
		}
	}

	private static void warn(Sharing sharing, String features) {
		if (sharing == Sharing.PRIVATE) {
			logger.warn(problem(features) + " " + HINT);
		}
		else {
			logger.warn("The application uses " + features + " with a KV server on localhost. Unless that is a proxy "
					+ "or a member of a cluster, set 'kv.client.endpoints' to a server that all instances share");
		}
	}

	private static String problem(String features) {
		return "The application uses " + features + ", but its KV store is private: other instances have "
				+ "their own data, locks and leaders.";
	}

	private enum Sharing {

		/** A cluster, another host, or a connection that the application has made. */
		SHARED,

		/** Another process on this host, which may or may not lead to a cluster. */
		SIDECAR,

		/** The single server of this instance. */
		PRIVATE

	}

}
