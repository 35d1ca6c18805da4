package dev.kvserver.spring.boot.internal.sharing;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.TrainingRun;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Refuses features that need a shared store if the store is private, unless the mode is
 * {@code standalone}. Injecting the API of a feature, or declaring a
 * {@link SharedFeature}, causes startup to fail, and a feature that no bean reveals fails
 * when it is used. A training run is exempt, since it ends before it serves anyone.
 * <p>
 * The check runs when all beans exist, but before requests and jobs are accepted. By
 * then, a single server has written its data directory, and the replicas could no longer
 * simply form a cluster. The server therefore also runs the check before it opens, and
 * fails early if the bean definitions alone reveal the problem.
 */
public final class SharedStoreCheck implements SmartInitializingSingleton {

	/** An application that injects one of these beans needs a shared store. */
	private static final List<Class<?>> SHARED_APIS = List.of(KvTemplate.class, KvLocks.class, KvCounters.class,
			KvLeadership.class, KvServices.class);

	private static final Pattern LOOPBACK = Pattern
		.compile("(?i)(\\w+://)?(localhost|127(\\.\\d+){3}|0\\.0\\.0\\.0|\\[[0:]+1?])([:/].*)?");

	private static final boolean RAFT_PRESENT = ClassUtils.isPresent("dev.kvserver.raft.internal.RaftProvider",
			SharedStoreCheck.class.getClassLoader());

	private static final String CHOICES = """
			Choose one (see docs/operate/deployment.md):
			1. Only one instance runs at a time, also during updates: set 'kv.server.mode=standalone'. If that \
			only holds for your own machine, set it in a profile for development.
			2. The application's PostgreSQL, MySQL or MariaDB: use 'dev.kvserver:kv-spring-boot-starter-jdbc', and set \
			'spring.datasource.url' and 'kv.encryption.secret'.
			3. A cluster: %sset 'kv.cluster.secret'. Run a StatefulSet with \
			a volume at /var/lib/kv, or set 'kv.cluster.members', 'kv.server.name' and 'kv.server.store.data-dir'. \
			A pod that has the data of a single server also needs 'kv.cluster.size'.
			4. An external server: set 'kv.server.mode=external' and 'kv.client.endpoints'."""
		.formatted(RAFT_PRESENT ? "" : "add 'dev.kvserver:kv-server-raft' and ");

	private final ConfigurableListableBeanFactory factory;

	private final DeclaredBeans beans;

	private final Environment environment;

	private volatile boolean privateStoreAllowed;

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
	 * Exempts an application whose own data is just as private. Must be called before the
	 * server opens.
	 */
	public void allowPrivateStore() {
		this.privateStoreAllowed = true;
	}

	/**
	 * Called before opening a server that is not shared with other hosts.
	 * @throws InvalidPropertiesException if the application must not start
	 */
	public void beforePrivateServerOpens() {
		if (isExempt() || !usesConnectionDetails() || !this.beans.isAutoConfigured(KvConnectionDetails.class)) {
			return;
		}
		// Bind only the endpoints. The properties bean must be bound later, since its
		// values can refer to the server's port.
		if (areLocal(Binder.get(this.environment)
			.bind("kv.client.endpoints", Bindable.listOf(String.class))
			.orElseGet(List::of))) {
			reject(declaredFeatures());
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		KvClient bean = isExempt() ? null : this.factory.getBeanProvider(KvClient.class).getIfUnique();
		if (bean != null && usesPrivateStore(bean)) {
			reject(declaredFeatures());
			ClientInternals.of(bean).features().checkWith(SharedStoreCheck::reject);
		}
	}

	private boolean isExempt() {
		return this.privateStoreAllowed || ServerMode.of(this.environment) == ServerMode.STANDALONE
				|| TrainingRun.isActive();
	}

	private boolean usesConnectionDetails() {
		return this.beans.isAutoConfigured(KvClient.class) && this.beans.isAutoConfigured(KvStore.class);
	}

	/** Endpoints on this host count as the way to the embedded server's own port. */
	private boolean usesPrivateStore(KvClient client) {
		if (ClientInternals.of(client).store().external() != null && !(usesConnectionDetails()
				&& areLocal(this.factory.getBean(KvConnectionDetails.class).getEndpoints()))) {
			return false;
		}
		EmbeddedServer server = this.factory.getBeanProvider(EmbeddedServer.class).getIfUnique();
		return server != null && server.isPrivate();
	}

	private String declaredFeatures() {
		Stream<String> injected = this.beans.injectedByApplication(SHARED_APIS).stream().map(Class::getSimpleName);
		Stream<String> declared = this.factory.getBeanProvider(SharedFeature.class)
			.stream()
			.filter((feature) -> feature.declared().test(this.beans))
			.map(SharedFeature::name);
		return Stream.concat(injected, declared).sorted().collect(Collectors.joining(", "));
	}

	private static void reject(String features) {
		if (!features.isEmpty()) {
			throw new InvalidPropertiesException("The application uses " + features + ", but its KV store is private: "
					+ "another instance would have its own data, locks and leaders.", CHOICES);
		}
	}

}
