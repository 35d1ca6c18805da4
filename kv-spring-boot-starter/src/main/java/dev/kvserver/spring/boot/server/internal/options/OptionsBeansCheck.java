package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.StoreProperties;

import org.springframework.beans.factory.ObjectProvider;

/** Fails the start if beans with options contradict the properties, or each other. */
public final class OptionsBeansCheck {

	private OptionsBeansCheck() {
	}

	/** Fails if the bean ignores what an operator has set for a recovery. */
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
		// The backups are added to the bean from their own properties.
		store.ifAvailable((bean) -> requireInForce(bean.toBuilder().backup(null).build(),
				options.store().toBuilder().backup(null).build()));
		keepalive.ifAvailable((bean) -> requireInForce(bean, options.port().keepalive()));
	}

	/** Other beans, and the paths of generated files, rely on what the bean says. */
	private static void requireInForce(Object bean, Object inForce) {
		if (!bean.equals(inForce)) {
			String type = bean.getClass().getSimpleName();
			throw new InvalidPropertiesException("The options of the KV server differ from the " + type + " bean.",
					"Define the values in a bean of the type " + type + ", and use that bean wherever a "
							+ "KvServerOptionsCustomizer or a KvServerOptions bean sets them.");
		}
	}

}
