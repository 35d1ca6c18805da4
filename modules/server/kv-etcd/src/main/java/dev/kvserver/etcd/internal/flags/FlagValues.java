package dev.kvserver.etcd.internal.flags;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.common.primitives.Ints;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;

/**
 * The values of all flags. Flags that are not set have their default. Not thread-safe.
 */
public final class FlagValues {

	private final Map<EtcdFlag, Object> set = new EnumMap<>(EtcdFlag.class);

	/**
	 * Parses and sets the value of a flag, and replaces the previous one. If
	 * {@code --autopilot} is set, the value of {@code --force-new-cluster} remains a
	 * string.
	 * @param flag the flag
	 * @param text the value on the command line or in the environment variable
	 * @throws FlagException if etcd rejects the value
	 */
	public void set(EtcdFlag flag, String text) throws FlagException {
		if (text.isEmpty() && flag.isDefaultIfEmpty()) {
			this.set.remove(flag);
			return;
		}
		boolean name = flag == EtcdFlag.FORCE_NEW_CLUSTER && isSet(EtcdFlag.AUTOPILOT);
		this.set.put(flag, name ? text : flag.read(text));
	}

	/**
	 * Sets the value of a flag.
	 * @param flag the flag
	 * @param value the value, of the type of the flag's {@linkplain FlagKind kind}
	 */
	public void put(EtcdFlag flag, Object value) {
		this.set.put(flag, value);
	}

	/**
	 * The flags that were set.
	 * @return the flags in the order of etcd's help
	 */
	public Set<EtcdFlag> given() {
		return Collections.unmodifiableSet(this.set.keySet());
	}

	/**
	 * Whether a flag was set.
	 * @param flag the flag
	 * @return {@code true} if it was set, even to its default
	 */
	public boolean isSet(EtcdFlag flag) {
		return this.set.containsKey(flag);
	}

	/**
	 * The value of a flag.
	 * @param flag the flag
	 * @return the value, of the type of the flag's {@linkplain FlagKind kind}
	 */
	public Object value(EtcdFlag flag) {
		Object value = this.set.get(flag);
		if (value != null) {
			return value;
		}
		try {
			return flag.read(flag.defaultText());
		}
		catch (FlagException ex) {
			throw new IllegalStateException("The default of " + flag.flagName() + " is refused", ex);
		}
	}

	/** Whether a flag has its default value, even if it was set. */
	public boolean isDefault(EtcdFlag flag) {
		return value(flag).equals(new FlagValues().value(flag));
	}

	/**
	 * Rejects flags that differ from their defaults, but have no effect without another
	 * one.
	 * @param names a regular expression for the names of the dependent flags
	 * @param required the flag that they need
	 * @throws FlagException if that flag has its default
	 */
	public void requireWith(String names, EtcdFlag required) throws FlagException {
		for (EtcdFlag flag : given()) {
			if (flag.flagName().matches(names) && !isDefault(flag) && isDefault(required)) {
				throw new FlagException("--" + flag.flagName() + " requires --" + required.flagName());
			}
		}
	}

	/** The value of a flag that is a text. */
	public String text(EtcdFlag flag) {
		return (String) value(flag);
	}

	public boolean bool(EtcdFlag flag) {
		return (Boolean) value(flag);
	}

	/** The value of a numeric flag. */
	public long number(EtcdFlag flag) {
		return (Long) value(flag);
	}

	/**
	 * The value of a flag that is a limit. Zero and negative values select the default,
	 * even where etcd would start and then refuse all requests. Values above the largest
	 * {@code int} have the same effect as that number.
	 */
	public int limit(EtcdFlag flag) {
		return Ints.saturatedCast((number(flag) > 0) ? number(flag) : new FlagValues().number(flag));
	}

	/** The value of a flag that is a duration. */
	public Duration duration(EtcdFlag flag) {
		return (Duration) value(flag);
	}

	/** The value of a flag that is a list of texts. */
	public List<String> texts(EtcdFlag flag) {
		return ((List<?>) value(flag)).stream().map(String.class::cast).toList();
	}

	/**
	 * The value of a flag that is a list of URLs.
	 * @param flag the flag
	 * @return the value, sorted
	 */
	public List<EtcdUrl> urls(EtcdFlag flag) {
		return ((List<?>) value(flag)).stream().map(EtcdUrl.class::cast).toList();
	}

	public FeatureGates gates() {
		return (FeatureGates) value(EtcdFlag.FEATURE_GATES);
	}

}
