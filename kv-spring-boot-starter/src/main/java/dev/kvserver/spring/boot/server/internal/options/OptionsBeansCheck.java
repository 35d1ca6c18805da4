package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.StoreProperties;

import org.springframework.beans.factory.ObjectProvider;

/** Fails startup if options beans contradict the properties or each other. */
public final class OptionsBeansCheck {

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
							+ "KvServerOptionsCustomizer or a KvServerOptions bean sets them.");
		}
	}

}
