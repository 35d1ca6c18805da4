package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import dev.kvserver.spring.boot.internal.connection.BootstrapClient;
import dev.kvserver.spring.boot.internal.connection.ClientFactory;
import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.bootstrap.BootstrapContextClosedEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

import static java.util.Objects.requireNonNull;

/**
 * The imported configuration, and the client to reload it. Created while the environment
 * is prepared, and registered as a bean later. Keys are read into {@link ImportedKeys},
 * converted by {@link ConfigDocuments}, and filtered by the {@link ImportPolicy} before
 * they reach the environment. Once the application is running, only changes that pass the
 * {@link ChangeValidator} are applied. Thread-safe.
 */
public final class ImportedConfig implements AutoCloseable {

	private static final Log logger = LogFactory.getLog(ImportedConfig.class);

	private static final String UNLESS_OPTIONAL = ", or use 'optional:kv:' "
			+ "if the application may also start without it in production.";

	private final ConfigDocuments documents = new ConfigDocuments();

	private final Binder binder;

	/** Decrypts values that Spring Cloud has not yet decrypted in the environment. */
	private final BindHandler decryption;

	/** The properties of each location, in the order of its sources. Guarded by this. */
	private final Map<KvConfigDataResource, List<KvPropertySource>> imported = new LinkedHashMap<>();

	/** Guarded by this. */
	private final ImportedKeys keys = new ImportedKeys();

	/** Guarded by this. */
	private final ChangeValidator changes = new ChangeValidator(this::validate);

	/** The typed values of the application; {@code null} while it starts. */
	private volatile @Nullable ConfigBindings holders;

	/** The keys that the environment was read from. Guarded by this. */
	private List<KvEntry> applied = List.of();

	/** Whether a rejected change is being undone. Guarded by this. */
	private boolean reverting;

	/** Whether the next reload keeps no previous values. Guarded by this. */
	private boolean resetting;

	/** Guarded by this. */
	private ImportPolicy policy;

	/**
	 * Logs rejected properties; {@code null} until the policy is final. Guarded by this.
	 */
	private @Nullable Log policyLogger;

	/** The properties that the policy has rejected. Guarded by this. */
	private Set<KvConfigRefusal> refused = Set.of();

	/**
	 * All rejected keys and properties, for readers that must not wait for the server.
	 */
	private volatile List<KvConfigRefusal> refusals = List.of();

	/** The revision of the last reload, 0 before it. Guarded by this. */
	private long revision;

	/** Whether the server has lost the configuration since then. Guarded by this. */
	private boolean lost;

	private final AtomicInteger outages = new AtomicInteger();

	/** Created on first use. Guarded by this. */
	private @Nullable BootstrapClient bootstrap;

	ImportedConfig(Binder binder, BindHandler decryption, ImportPolicy policy) {
		this.binder = binder;
		this.decryption = decryption;
		this.policy = policy;
	}

	/** Applies the final policy. Later calls, by refreshes, do nothing. */
	synchronized void setFinalPolicy(ImportPolicy last, Log log) {
		if (this.policyLogger == null) {
			this.policy = last;
			this.policyLogger = log;
			this.refused = Set.of();
			apply(this.applied);
		}
	}

	/**
	 * Registers this object as a bean, and also the embedded server if it was opened.
	 * Both are closed last.
	 */
	synchronized void register(BootstrapContextClosedEvent event) {
		ConfigurableListableBeanFactory beans = event.getApplicationContext().getBeanFactory();
		BootstrapServer server = (this.bootstrap != null) ? this.bootstrap.server() : null;
		beans.registerSingleton("kvImportedConfig", this);
		if (server != null) {
			beans.registerSingleton("kvBootstrapServer", server);
		}
		if (beans instanceof DefaultSingletonBeanRegistry registry) {
			registry.registerDisposableBean("kvImportedConfig", this::close);
		}
	}

	/**
	 * Adds a location. Its properties are empty until {@link #reload}.
	 */
	synchronized List<KvPropertySource> add(KvConfigDataResource location) {
		return this.imported.computeIfAbsent(location,
				(added) -> added.sources()
					.stream()
					.map((source) -> new KvPropertySource(source, added.activation()))
					.toList());
	}

	/**
	 * Waits for the cluster of the embedded server, while the application starts.
	 * @return whether it has a majority; {@code false} if the timeout has elapsed, or
	 * there is nothing to wait for
	 */
	boolean awaitMajority() {
		BootstrapServer server = (this.holders == null) ? bootstrap().server() : null;
		return server != null && server.awaitMajority();
	}

	/**
	 * Reads all locations at the same revision.
	 * @return the names of the properties that have changed
	 * @throws MissingConfigException if the server is unavailable; nothing is changed
	 * then
	 * @throws KvConfigException if the server rejects the request, or a document is
	 * invalid at startup; nothing is changed then
	 */
	Set<String> reload() {
		Set<String> changed = reloadEnvironment();
		updateHolders();
		return changed;
	}

	/**
	 * Like {@link #reload}, but does not update the typed values. In a refresh by Spring
	 * Cloud, they must wait until it has also read the files and decrypted the values.
	 */
	synchronized Set<String> reloadEnvironment() {
		if (this.reverting) {
			return apply(this.keys.accepted());
		}
		fetch();
		List<KvEntry> wanted = this.keys.wanted();
		List<KvEntry> fallback = this.resetting ? List.of() : this.applied;
		this.resetting = false;
		return apply((this.holders != null) ? this.changes.select(fallback, wanted) : wanted);
	}

	/** Not synchronized, since listeners may block. */
	private void updateHolders() {
		ConfigBindings current = this.holders;
		if (current != null) {
			current.update();
		}
	}

	private synchronized void fetch() {
		TxnRequest.Builder request = TxnRequest.newBuilder();
		all().forEach((properties) -> request.addSuccess(Requests.op(properties.getSource().read())));
		TxnResponse response = read(request.build());
		this.lost = hasLostAll(response);
		if (this.lost) {
			logger.warn("The KV server has lost its data, including the imported configuration. "
					+ "The previous configuration remains in effect until there is a new one");
			return;
		}
		this.keys.update(response.getResponsesList()
			.stream()
			.flatMap((each) -> each.getResponseRange().getKvsList().stream().map(KvEntry::of))
			.toList());
		this.revision = response.getHeader().getRevision();
	}

	/** Throws an exception unless the keys are valid. Other threads do not see them. */
	private synchronized void validate(List<KvEntry> entries) {
		List<KvPropertySource> all = all();
		requireValidValues(entries);
		List<Map<String, ImportedProperty>> next = permitted(entries, new HashSet<>());
		try {
			for (int i = 0; i < next.size(); i++) {
				next.get(i).replaceAll((name, property) -> property.decrypted(this.decryption));
				all.get(i).beginTrial(next.get(i));
			}
			requireNonNull(this.holders).validate();
		}
		finally {
			all.forEach(KvPropertySource::endTrial);
		}
	}

	/**
	 * Throws an exception if a changed key sets an allowed property to a value that the
	 * policy rejects. Merely skipping that property would discard its previous value.
	 */
	private synchronized void requireValidValues(List<KvEntry> entries) {
		Set<KvEntry> unchanged = new HashSet<>(this.applied);
		List<KvEntry> changed = entries.stream().filter((entry) -> !unchanged.contains(entry)).toList();
		for (KvPropertySource target : all()) {
			for (ImportedProperty property : propertiesOf(target, changed)) {
				String reason = this.policy.refusal(property.name(), property.value().getValue());
				if (reason != null && this.policy.allows(property.name())) {
					throw new KvConfigException(property.describe() + " is refused: " + reason,
							KvConfigException.WAY_OUT, null);
				}
			}
		}
	}

	/** Updates the environment, and returns the names of the changed properties. */
	private synchronized Set<String> apply(List<KvEntry> entries) {
		List<KvPropertySource> all = all();
		Set<KvConfigRefusal> refusedNow = new LinkedHashSet<>();
		List<Map<String, ImportedProperty>> next = permitted(entries, refusedNow);
		Set<String> changed = new HashSet<>();
		for (int i = 0; i < next.size(); i++) {
			changed.addAll(all.get(i).replace(next.get(i)));
		}
		this.applied = entries;
		report(refusedNow);
		return changed;
	}

	/**
	 * Updates the refusals. For a key whose change was not applied, the policy checks the
	 * stored value. The key itself is also reported, unless the policy rejects all its
	 * properties and none of them is in the environment.
	 */
	private synchronized void report(Set<KvConfigRefusal> refusedNow) {
		Set<ByteString> used = properties().stream().map((each) -> each.entry().key()).collect(Collectors.toSet());
		List<KvConfigRefusal> held = new ArrayList<>();
		for (RejectedKey key : Stream.concat(this.keys.held().stream(), this.changes.held().stream()).toList()) {
			KvConfigRefusal whole = key.refusal();
			refusedNow.removeIf((previous) -> previous.key().equals(whole.key()));
			if (!setsNothing(key.entry(), refusedNow) || used.contains(key.key())) {
				held.add(whole);
			}
		}
		log(refusedNow.stream().filter((refusal) -> !this.refused.contains(refusal)).toList());
		this.refused = refusedNow;
		this.refusals = Stream.concat(held.stream(), refusedNow.stream()).toList();
	}

	private synchronized boolean setsNothing(@Nullable KvEntry entry, Set<KvConfigRefusal> refusedNow) {
		try {
			return entry == null || permitted(List.of(entry), refusedNow).stream().allMatch(Map::isEmpty);
		}
		catch (KvConfigException unreadable) {
			return false;
		}
	}

	/** Returns the properties of each source. */
	private synchronized List<Map<String, ImportedProperty>> permitted(List<KvEntry> entries,
			Set<KvConfigRefusal> refusedNow) {
		return all().stream().map((source) -> permitted(source, entries, refusedNow)).toList();
	}

	private synchronized Map<String, ImportedProperty> permitted(KvPropertySource target, List<KvEntry> entries,
			Set<KvConfigRefusal> refusedNow) {
		Map<String, ImportedProperty> permitted = new LinkedHashMap<>();
		for (ImportedProperty property : propertiesOf(target, entries)) {
			String reason = this.policy.refusal(property.name(), property.value().getValue());
			if (reason == null) {
				permitted.put(property.name(), property);
			}
			else {
				KvEntry entry = property.entry();
				refusedNow.add(new KvConfigRefusal(entry.keyText(), entry.modRevision(), property.name(), reason));
			}
		}
		return permitted;
	}

	private List<ImportedProperty> propertiesOf(KvPropertySource target, List<KvEntry> entries) {
		ConfigSource source = target.getSource();
		return this.documents.read(source, source.select(entries), target.activation());
	}

	private synchronized void log(List<KvConfigRefusal> added) {
		Log log = this.policyLogger;
		if (log == null) {
			return;
		}
		added.stream()
			.limit(KvConfigException.MAX_NAMES)
			.forEach((refusal) -> log.warn("The property '" + refusal.property() + "' in the key '" + refusal.key()
					+ "' is refused: " + refusal.reason()));
		if (added.size() > KvConfigException.MAX_NAMES) {
			log.warn((added.size() - KvConfigException.MAX_NAMES)
					+ " more properties are refused. The Actuator endpoint 'kv' lists all of them");
		}
	}

	/** Records that the application uses the current environment without a failure. */
	synchronized void accept() {
		this.keys.accept(this.applied);
	}

	/**
	 * Rejects the changes since {@link #accept}. The next {@link #reload} undoes them.
	 * Until {@link #endRevert} is called, a reload does not read from the server, and so
	 * sees no other changes.
	 * @return the changed keys, up to {@link KvConfigException#MAX_NAMES}
	 */
	synchronized List<String> beginRevert() {
		this.reverting = true;
		return KvConfigException.firstNames(this.keys.reject(this.applied));
	}

	/** Undoes the rejected changes, unless a reload has done so. */
	void endRevert() {
		synchronized (this) {
			this.reverting = false;
			apply(this.keys.accepted());
		}
		updateHolders();
	}

	/**
	 * Forgets rejected changes, and reads the keys. After the next {@link #reload}, keys
	 * that are not valid are missing, instead of having their previous values.
	 * @return whether a reload would change the keys of the environment
	 */
	synchronized boolean reset() {
		this.keys.forgetRejections();
		this.changes.forget();
		try {
			fetch();
		}
		catch (MissingConfigException ex) {
			return false;
		}
		this.resetting = !this.keys.wanted().equals(this.applied);
		// Applying the same keys again only updates the list of refusals.
		apply(this.applied);
		return this.resetting;
	}

	/** Returns the properties that are in the environment. */
	synchronized List<ImportedProperty> properties() {
		return all().stream().flatMap((source) -> source.properties().stream()).toList();
	}

	/**
	 * Returns the keys and properties in the store that were not applied to the
	 * environment. Does not block.
	 */
	List<KvConfigRefusal> refusals() {
		return this.refusals;
	}

	/**
	 * Returns how often {@link #reload} has failed because the server was unavailable.
	 * For optional locations, the exception does not reach the code that has triggered
	 * the reload.
	 */
	int outages() {
		return this.outages.get();
	}

	/**
	 * Whether all keys are missing because the server has lost its history, rather than
	 * because they were deleted. To find out, reads a known key again at the revision of
	 * the last reload.
	 */
	private synchronized boolean hasLostAll(TxnResponse response) {
		KvEntry known = this.keys.stored().stream().findAny().orElse(null);
		if (known == null
				|| response.getResponsesList().stream().anyMatch((each) -> each.getResponseRange().getKvsCount() > 0)) {
			return false;
		}
		if (this.lost) {
			// Do not check again: the server may have compacted that revision by now.
			return true;
		}
		RangeRequest.Builder before = RangeRequest.newBuilder()
			.setKey(known.key())
			.setRevision(this.revision)
			.setKeysOnly(true);
		try {
			RangeResponse found = read(TxnRequest.newBuilder().addSuccess(Requests.op(before.build())).build())
				.getResponses(0)
				.getResponseRange();
			return found.getKvsCount() == 0 || found.getKvs(0).getModRevision() != known.modRevision();
		}
		catch (KvConfigException ex) {
			return ex.getCause() instanceof EtcdException cause && cause.error() == EtcdError.FUTURE_REV;
		}
	}

	private synchronized List<KvPropertySource> all() {
		return this.imported.values().stream().flatMap(List::stream).toList();
	}

	private TxnResponse read(TxnRequest request) {
		BootstrapClient source = bootstrap();
		KvClient client = source.client();
		if (client == null && BootstrapServer.Provider.find() == null) {
			throw new MissingConfigException(ClientFactory.NO_ENDPOINTS, ClientFactory.NO_ENDPOINTS_ACTION, null);
		}
		if (client == null) {
			throw new MissingConfigException(
					"The embedded KV server keeps its data in memory, so there is nothing to import when it starts.",
					"Set 'kv.server.store.data-dir' to keep the data, also if a StoreOptions bean names the directory, "
							+ "or the URL of the store's database beside the import, also if a profile or a bean "
							+ "names it, or 'kv.client.endpoints' to import from another server" + UNLESS_OPTIONAL,
					null);
		}
		try {
			return ClientInternals.of(client).reader().read(request);
		}
		catch (KvException ex) {
			if (CallFailures.isTooLarge(ex)) {
				throw new KvConfigException("The imported keys cannot be read at once: " + ex.getMessage() + ".",
						"Delete the keys that are not configuration, or import a location with fewer keys.", ex);
			}
			if (!(ex instanceof EtcdException) || ex instanceof KvTimeoutException
					|| ex.code() == Status.Code.UNAVAILABLE) {
				throw unavailable(source, ex);
			}
			throw new KvConfigException("The KV server has rejected the request: " + ex.getMessage() + ".",
					"Check 'kv.client.username' and 'kv.client.password', and the permissions of the user.", ex);
		}
	}

	private MissingConfigException unavailable(BootstrapClient source, RuntimeException cause) {
		this.outages.incrementAndGet();
		// The other lines are a stack trace of gRPC.
		String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
		BootstrapServer server = source.server();
		if (server != null) {
			server.requireMember();
			reason = server.reason().isEmpty() ? reason : server.reason();
		}
		if (source.endpoints().isEmpty()) {
			return new MissingConfigException("The embedded KV server does not respond: " + reason,
					"Start a majority of the members of its cluster within 'kv.cluster.start-timeout'"
							+ UNLESS_OPTIONAL,
					cause);
		}
		return new MissingConfigException(
				"The KV server at " + String.join(", ", source.endpoints()) + " does not respond: " + reason,
				"Check 'kv.client.endpoints'" + UNLESS_OPTIONAL, cause);
	}

	private synchronized BootstrapClient bootstrap() {
		if (this.bootstrap == null) {
			this.bootstrap = new BootstrapClient(this.binder, this.decryption);
		}
		return this.bootstrap;
	}

	/**
	 * Switches to the beans of the application context.
	 * @param typed the values that must remain valid
	 * @param embedded the store that is used unless the configuration was imported from
	 * an external server
	 * @param bundles the SSL bundles, {@code null} if there are none
	 */
	public synchronized void attach(ConfigBindings typed, Supplier<@Nullable KvStore> embedded,
			@Nullable SslBundles bundles) {
		this.holders = typed;
		BootstrapClient source = bootstrap();
		KvStore store = source.endpoints().isEmpty() ? embedded.get() : null;
		if (store != null) {
			source.use(store);
			BootstrapServer server = source.server();
			if (server != null && server.restoresIntoMemory() && !server.store().equals(store)) {
				this.revision = 0;
			}
		}
		if (bundles != null) {
			source.follow(bundles);
		}
	}

	/**
	 * Watches everything that was imported, continuing from the revision that was read.
	 * @param listener receives the changes, possibly without their values
	 * @return the watches, none without a server
	 */
	synchronized List<KvWatch> watch(KvWatchListener listener) {
		KvClient client = bootstrap().client();
		List<KvWatch> watches = new ArrayList<>();
		if (client != null) {
			for (KvPropertySource properties : all()) {
				KvWatchRequest request = KvWatchRequest.prefix(properties.getSource().prefix());
				List<KvEntry> read = properties.getSource().select(this.keys.stored());
				watches.add(ClientInternals.of(client)
					.watcher()
					.watch((this.revision > 0) ? request.afterRead(read, this.revision) : request.initialValues(),
							UnusedValues.ALL, listener));
			}
		}
		return watches;
	}

	/**
	 * Closes the client, and the embedded server unless the application context uses it.
	 */
	@Override
	public synchronized void close() {
		BootstrapClient current = this.bootstrap;
		if (current != null) {
			current.close();
			BootstrapServer server = current.server();
			if (server != null) {
				server.close();
			}
		}
	}

}
