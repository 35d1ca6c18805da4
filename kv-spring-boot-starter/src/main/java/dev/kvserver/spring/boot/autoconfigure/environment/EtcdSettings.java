package dev.kvserver.spring.boot.autoconfigure.environment;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import dev.kvserver.server.flags.ConfigFile;
import dev.kvserver.server.flags.EtcdFlag;
import dev.kvserver.server.flags.EtcdUrl;
import dev.kvserver.server.flags.FeatureGates;
import dev.kvserver.server.flags.FlagException;
import dev.kvserver.server.flags.FlagValues;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.YamlMapFactoryBean;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.FileSystemResource;
import org.springframework.util.StringUtils;

/**
 * Converts etcd's settings to properties. Settings without an effect here are logged and
 * ignored, except for the discovery of members, which is rejected.
 */
final class EtcdSettings {

	private static final String PREFIX = "ETCD_";

	/** Prefix of some names up to etcd 3.5. */
	private static final String EXPERIMENTAL = "experimental-";

	/** Flags up to etcd 3.5 that are feature gates now. */
	private static final Map<String, String> GATES = Map.of("enable-lease-checkpoint", FeatureGates.LEASE_CHECKPOINT,
			"enable-lease-checkpoint-persist", FeatureGates.LEASE_CHECKPOINT_PERSIST);

	private static final String NO_DISCOVERY = "Discovery services are not supported. Set ETCD_INITIAL_CLUSTER.";

	private final ConfigurableEnvironment environment;

	private final Log logger;

	private final FlagValues values = new FlagValues();

	/** The names under which the flags were set, for messages. */
	private final Map<EtcdFlag, String> names = new EnumMap<>(EtcdFlag.class);

	/** The feature gates of all variables. */
	private String gates = "";

	private final SortedMap<String, Object> properties = new TreeMap<>();

	EtcdSettings(ConfigurableEnvironment environment, Log logger) {
		this.environment = environment;
		this.logger = logger;
	}

	/**
	 * Returns the properties.
	 * @return the values by name
	 * @throws InvalidConfigurationPropertyValueException for an invalid value, with the
	 * name of the variable or the key in the file
	 */
	Map<String, Object> properties() {
		SortedMap<String, String> variables = variables();
		String file = variables.remove(EtcdFlag.CONFIG_FILE.variable());
		if (file != null) {
			readFile(file);
		}
		else {
			variables.forEach(this::readVariable);
		}
		this.names.forEach(this::apply);
		tls();
		return this.properties;
	}

	/** Empty variables are ignored, as in etcd. */
	private SortedMap<String, String> variables() {
		SortedMap<String, String> variables = new TreeMap<>();
		PropertySource<?> source = this.environment.getPropertySources()
			.get(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
		if (source instanceof EnumerablePropertySource<?> enumerable) {
			Arrays.stream(enumerable.getPropertyNames()).filter((name) -> name.startsWith(PREFIX)).forEach((name) -> {
				String value = String.valueOf(enumerable.getProperty(name));
				if (!value.isEmpty()) {
					variables.put(name, value);
				}
			});
		}
		return variables;
	}

	private void readVariable(String variable, String text) {
		String name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
		String flagName = name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
		String gate = GATES.get(flagName);
		EtcdFlag flag = (gate != null) ? EtcdFlag.FEATURE_GATES : EtcdFlag.of(flagName);
		if (flag == EtcdFlag.FEATURE_GATES) {
			this.gates += ((gate != null) ? gate + "=" + text : text) + ",";
			read(variable, flag, text, () -> EtcdFlag.FEATURE_GATES.read(this.gates));
		}
		else {
			read(variable, flag, text, () -> (flag != null) ? flag.read(text) : text);
		}
	}

	private void readFile(String file) {
		List<ConfigFile.Setting> settings;
		try {
			YamlMapFactoryBean yaml = new YamlMapFactoryBean();
			yaml.setResources(new FileSystemResource(file));
			settings = ConfigFile.settings(yaml.getObject());
		}
		catch (FlagException | RuntimeException ex) {
			throw new InvalidConfigurationPropertyValueException(EtcdFlag.CONFIG_FILE.variable(), file,
					"The file cannot be read: " + ex.getMessage() + ".");
		}
		for (ConfigFile.Setting setting : settings) {
			if (!setting.content().equals("")) {
				read(setting.key(), setting.flag(), setting.content(), setting::read);
			}
		}
	}

	private void read(String name, @Nullable EtcdFlag flag, Object content, Reading reading) {
		if (flag == null) {
			this.logger.warn("Unrecognized setting " + name);
			return;
		}
		try {
			this.values.put(flag, reading.read());
			this.names.put(flag, name);
		}
		catch (FlagException ex) {
			throw invalid(name, content, "Should be " + flag.kind().expected() + ": " + ex.getMessage() + ".");
		}
	}

	private void apply(EtcdFlag flag, String name) {
		Object value = this.values.value(flag);
		String property = FlagProperties.of(flag);
		if (property != null) {
			try {
				this.properties.put(property, FlagProperties.valueOf(flag, value));
			}
			catch (IllegalArgumentException ex) {
				throw invalid(name, value, ex.getMessage() + ".");
			}
		}
		else if (flag == EtcdFlag.FEATURE_GATES) {
			this.properties.putAll(FlagProperties.gates(this.values.gates()));
		}
		else if (flag == EtcdFlag.DISCOVERY_TOKEN || flag == EtcdFlag.DISCOVERY_ENDPOINTS) {
			throw invalid(name, value, NO_DISCOVERY);
		}
		else if (!TlsFlags.CLIENT.isFile(flag) && !TlsFlags.PEER.isFile(flag) && !value.equals(false)) {
			this.logger.info("The etcd setting " + name + " has no effect");
		}
	}

	private static InvalidConfigurationPropertyValueException invalid(String name, Object value,
			@Nullable String reason) {
		return new InvalidConfigurationPropertyValueException(name, value, String.valueOf(reason));
	}

	/**
	 * As in etcd, the scheme of the URLs decides whether TLS is used, not the files.
	 */
	private void tls() {
		boolean peers = Stream.of(EtcdFlag.LISTEN_PEER_URLS, EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)
			.anyMatch(this::isSecure) || this.values.text(EtcdFlag.INITIAL_CLUSTER).contains("=https://");
		tls(TlsFlags.PEER, peers);
		if (this.properties.keySet().stream().anyMatch((name) -> name.startsWith(TlsFlags.PEER.prefix))) {
			for (String common : List.of("ciphers", "min-version", "max-version")) {
				Object value = this.properties.get(TlsFlags.CLIENT.prefix + common);
				if (value != null) {
					this.properties.put(TlsFlags.PEER.prefix + common, value);
				}
			}
		}
		tls(TlsFlags.CLIENT, isSecure(EtcdFlag.LISTEN_CLIENT_URLS) || isSecure(EtcdFlag.LISTEN_CLIENT_HTTP_URLS));
	}

	private boolean isSecure(EtcdFlag urls) {
		return this.values.urls(urls).stream().anyMatch(EtcdUrl::isSecure);
	}

	private void tls(TlsFlags flags, boolean secure) {
		if (!secure) {
			List<EtcdFlag> unused = new ArrayList<>(
					List.of(flags.certificate, flags.key, flags.clientAuth, flags.auto));
			unused.retainAll(this.names.keySet());
			if (!unused.isEmpty()) {
				this.logger.warn(
						"The " + flags.urls + " URLs do not use TLS, so these etcd settings are ignored: " + StringUtils
							.collectionToCommaDelimitedString(unused.stream().map(EtcdFlag::flagName).toList()));
			}
			this.properties.keySet().removeIf((name) -> name.startsWith(flags.prefix));
		}
		else if (this.values.isSet(flags.certificate) && this.values.isSet(flags.key)) {
			bundle(flags);
		}
	}

	private void bundle(TlsFlags flags) {
		String bundle = "spring.ssl.bundle.pem." + flags.bundle + ".";
		this.properties.put(bundle + "keystore.certificate", "file:" + this.values.text(flags.certificate));
		this.properties.put(bundle + "keystore.private-key", "file:" + this.values.text(flags.key));
		this.properties.put(bundle + "reload-on-update", "true");
		if (this.values.isSet(flags.authorities)) {
			this.properties.put(bundle + "truststore.certificate", "file:" + this.values.text(flags.authorities));
			// As in etcd, this file alone makes client certificates mandatory.
			this.properties.put(flags.prefix + "client-auth", "require");
		}
		this.properties.put(flags.prefix + "bundle", flags.bundle);
		this.properties.remove(flags.prefix + "auto");
	}

	/** The flags for TLS with clients and with other members. */
	private enum TlsFlags {

		CLIENT("listen", "kv.server.tls.", "etcd", EtcdFlag.CERT_FILE, EtcdFlag.KEY_FILE, EtcdFlag.TRUSTED_CA_FILE,
				EtcdFlag.CLIENT_CERT_AUTH, EtcdFlag.AUTO_TLS),

		PEER("peer", "kv.cluster.tls.", "etcd-peer", EtcdFlag.PEER_CERT_FILE, EtcdFlag.PEER_KEY_FILE,
				EtcdFlag.PEER_TRUSTED_CA_FILE, EtcdFlag.PEER_CLIENT_CERT_AUTH, EtcdFlag.PEER_AUTO_TLS);

		private final String urls;

		/** The prefix of the properties. */
		private final String prefix;

		/** The name of the SSL bundle. */
		private final String bundle;

		private final EtcdFlag certificate;

		private final EtcdFlag key;

		private final EtcdFlag authorities;

		private final EtcdFlag clientAuth;

		private final EtcdFlag auto;

		TlsFlags(String urls, String prefix, String bundle, EtcdFlag certificate, EtcdFlag key, EtcdFlag authorities,
				EtcdFlag clientAuth, EtcdFlag auto) {
			this.urls = urls;
			this.prefix = prefix;
			this.bundle = bundle;
			this.certificate = certificate;
			this.key = key;
			this.authorities = authorities;
			this.clientAuth = clientAuth;
			this.auto = auto;
		}

		/** Whether the flag becomes part of the SSL bundle. */
		boolean isFile(EtcdFlag flag) {
			return flag == this.certificate || flag == this.key || flag == this.authorities;
		}

	}

	/** Reads a value. */
	@FunctionalInterface
	private interface Reading {

		Object read() throws FlagException;

	}

}
