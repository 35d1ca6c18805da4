package dev.kvserver.spring.boot.server.internal.options;

import java.nio.file.Path;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties.StoreType;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.StringUtils;

/** Fails startup if options beans contradict the properties or each other. */
public final class OptionsBeansCheck {

	private static final String QUOTA_ONLY = "To compute only the quota, on any store, keep the StoreOptions bean "
			+ "of the starter, and let a BeanPostProcessor replace it with "
			+ "'store.toBuilder().quotaBytes(bytes).build()'.";

	private OptionsBeansCheck() {
	}

	/**
	 * Fails if the {@link StoreOptions} bean ignores the recovery properties that an
	 * operator has set.
	 */
	public static void requireRecoverySettings(StoreOptions store, StoreProperties configured) {
		if ((configured.getRestoreFrom() != null && (store.isDurable() || !configured.excludesDataDir())
				&& store.restore() == null) || !store.discardedBranches().containsAll(configured.getDiscardHistory())) {
			throw new InvalidPropertiesException("The StoreOptions bean ignores 'restore-from' or 'discard-history'.",
					"Set 'restore' or 'discardedBranches' in the builder of that bean, or remove the property.");
		}
	}

	/**
	 * Fails if a bean puts the data somewhere else than the properties or the starters
	 * ask.
	 * @param store the options that are in force
	 * @param databaseStarter {@code null} if the application lacks that starter
	 */
	public static void requireLocation(StoreOptions store, StoreProperties configured,
			@Nullable DatabaseStarter databaseStarter) {
		String asked = unmetDemand(store, configured, databaseStarter);
		if (asked != null) {
			throw new InvalidPropertiesException(
					"A bean has the KV store in " + describe(store) + ", but " + asked + ".",
					keepData(store, configured) + " The bean has the type StoreOptions, KvServerOptions, "
							+ "KvServerFactory or KvServer. " + QUOTA_ONLY);
		}
	}

	/** Says where the data is, since the other location would start an empty store. */
	private static String keepData(StoreOptions store, StoreProperties configured) {
		String other = configured.getDataDir();
		Path data = store.dataDirectory();
		boolean otherHasData = other != null && differs(other, data)
				&& PathProperty.hasFiles(PathProperty.parse(other));
		if (otherHasData) {
			return (data != null && PathProperty.hasFiles(data))
					? "Both " + data + " and " + other + " contain data. Name the one that is current in both the "
							+ "bean and 'kv.server.store.data-dir'."
					: "The data is in " + other + ". To keep it, give the bean that directory, or remove the bean.";
		}
		if (store.database() != null) {
			return "Whatever was stored with this bean is in " + describe(store) + ". To keep it, remove the "
					+ "property, or make it agree. In another location, the store would start empty.";
		}
		if (data != null && PathProperty.hasFiles(data)) {
			return "The data is in " + data + ". To keep it, set 'kv.server.store.type=rocksdb' and "
					+ "'kv.server.store.data-dir=" + data + "', and make 'wal-dir' agree with the bean. In another "
					+ "location, the store would start empty.";
		}
		return "The bean's location has no data. Give the bean the location that is asked for, or make "
				+ "'kv.server.store.type' (memory, rocksdb or jdbc) and 'kv.server.store.data-dir' agree with it. "
				+ "If the bean only exists in a profile, set them in that profile.";
	}

	/**
	 * Fails if a bean leaves out the cluster or the backups that the properties ask for.
	 * @param options the options that are in force
	 */
	public static void requireCopies(KvServerOptions options, KvClusterProperties cluster, KvBackupProperties backup) {
		if (options.store().database() != null) {
			return;
		}
		InitialMembers members = new InitialMembers(cluster);
		if (options.cluster().peers() == null && members.hasOthers()) {
			throw ignored(members.property(), "forms no cluster");
		}
		if (options.store().backup() == null && StringUtils.hasText(backup.getLocation())) {
			throw ignored("kv.backup.location", "takes no backups");
		}
	}

	private static InvalidPropertiesException ignored(String property, String result) {
		return new InvalidPropertiesException(
				"'" + property + "' is set, but a bean has replaced the options of the KV server, which " + result
						+ ".",
				"Check your bean of the type KvServerOptions, KvServerFactory or KvServer. Change single options with "
						+ "a KvServerOptionsCustomizer bean instead, or remove the property.");
	}

	private static @Nullable String unmetDemand(StoreOptions store, StoreProperties configured,
			@Nullable DatabaseStarter databaseStarter) {
		StoreType type = configured.getType();
		if (type == StoreType.MEMORY) {
			return store.isDurable() ? "'kv.server.store.type' is 'memory'" : null;
		}
		if (store.database() == null
				&& (type == StoreType.JDBC || (type == null && StringUtils.hasText(configured.getJdbc().getUrl())))) {
			return "'kv.server.store.type' or 'kv.server.store.jdbc.url' asks for a database";
		}
		if (store.database() == null && type == null && databaseStarter != null) {
			return "'kv-spring-boot-starter-jdbc' asks for a database";
		}
		KvDatabase database = store.database();
		String otherDatabase = (database != null && databaseStarter != null) ? databaseStarter.contradiction(database)
				: null;
		if (otherDatabase != null) {
			return otherDatabase;
		}
		if (differs(configured.getDataDir(), store.dataDirectory())) {
			return "'kv.server.store.data-dir' is '" + configured.getDataDir() + "'";
		}
		if (differs(configured.getWalDir(), store.walDirectory())) {
			return "'kv.server.store.wal-dir' is '" + configured.getWalDir() + "'";
		}
		if (type == StoreType.ROCKSDB && store.dataDirectory() == null) {
			return "'kv.server.store.type' is 'rocksdb'";
		}
		return (!store.isDurable() && PodDefaults.current().usesVolume(configured))
				? "the pod has a volume at " + PodDefaults.VOLUME : null;
	}

	private static boolean differs(@Nullable String configured, @Nullable Path directory) {
		return configured != null && (directory == null || !PathProperty.parse(configured)
			.toAbsolutePath()
			.normalize()
			.equals(directory.toAbsolutePath().normalize()));
	}

	/** Describes where the data is, such as {@code the directory /var/lib/kv}. */
	private static String describe(StoreOptions store) {
		if (store.database() != null) {
			return store.database().location();
		}
		return (store.dataDirectory() != null) ? "the directory " + store.dataDirectory() : "memory";
	}

	/** Fails if the final options differ from one of the beans. */
	public static void requireInForce(ObjectProvider<StoreOptions> store, ObjectProvider<KeepaliveOptions> keepalive,
			KvServerOptions options) {
		// Compare without the backups, which come from their own properties and not from
		// the bean.
		store.ifAvailable((bean) -> requireInForce(bean.toBuilder().backup(null).build(),
				options.store().toBuilder().backup(null).build()));
		keepalive.ifAvailable((bean) -> requireInForce(bean, options.port().keepalive()));
	}

	/**
	 * Fails if the effective options differ from the bean. The two must match, since
	 * other beans rely on the bean's values, and the paths of generated files are derived
	 * from those values.
	 */
	private static void requireInForce(Object bean, Object inForce) {
		if (!bean.equals(inForce)) {
			String type = bean.getClass().getSimpleName();
			throw new InvalidPropertiesException("The options of the KV server differ from the " + type + " bean.",
					"Define the values in a bean of the type " + type + ", and use that bean wherever a "
							+ "KvServerOptionsCustomizer or a KvServerOptions bean sets them."
							+ ((bean instanceof StoreOptions) ? " " + QUOTA_ONLY : ""));
		}
	}

}
