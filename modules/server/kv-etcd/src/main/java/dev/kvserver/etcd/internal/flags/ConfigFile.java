package dev.kvserver.etcd.internal.flags;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.shared.flags.FlagException;

import static java.util.Objects.requireNonNull;

/**
 * etcd's configuration file, parsed from YAML or JSON by the caller. Keys are the names
 * of flags in any case, except in four sections: <pre>
 *   client-transport-security:  { cert-file, key-file, client-cert-auth, ... }
 *   peer-transport-security:    the same for other members
 *   socket-options:             { reuse-port, reuse-address }
 *   discovery-config:           { token, client: { endpoints, secure, auth, ... } }
 * </pre> A value of the wrong type is rejected with the message of Go's JSON decoder.
 */
public final class ConfigFile {

	private static final String CLIENT = "client-transport-security";

	private static final String PEER = "peer-transport-security";

	private static final String SOCKET = "socket-options";

	private static final String DISCOVERY = "discovery-config";

	private static final String DISCOVERY_CLIENT = DISCOVERY + ".client";

	private static final String DISCOVERY_TLS = DISCOVERY_CLIENT + ".secure";

	private static final String DISCOVERY_LOGIN = DISCOVERY_CLIENT + ".auth";

	private static final Set<String> TLS_KEYS = Set.of("cert-file", "key-file", "client-cert-file", "client-key-file",
			"client-cert-auth", "trusted-ca-file", "auto-tls", "allowed-cn", "allowed-hostname");

	/** Flags that are only allowed in a section, or not in the file at all. */
	private static final Pattern IN_SECTIONS = Pattern.compile(
			"(peer|client|socket|raft)-.*|discovery-(?!srv).*" + "|(cert|key|trusted-ca|config)-file|auto-tls|version");

	/** Keys that etcd reads into a separate struct, whose name appears in its errors. */
	private static final Set<String> SEPARATE = Set.of("listen-peer-urls", "listen-client-urls",
			"listen-client-http-urls", "initial-advertise-peer-urls", "advertise-client-urls", "cors", "host-whitelist",
			"feature-gates", CLIENT, PEER);

	/** Flags that are lists on the command line, but strings in the file. */
	private static final Set<EtcdFlag> TEXTS = Set.of(EtcdFlag.HOST_WHITELIST, EtcdFlag.V2_DEPRECATION);

	private ConfigFile() {
	}

	/**
	 * Returns the settings of a file, without those that have no value.
	 * @param content the parsed content, which consists of maps, lists, strings, numbers
	 * and booleans; {@code null} for an empty file
	 * @return the settings, sorted as in etcd: if keys differ only in their case, the one
	 * in lower case is the last
	 * @throws FlagException if a section is not a map
	 */
	public static List<Setting> settings(@Nullable Object content) throws FlagException {
		List<Setting> settings = new ArrayList<>();
		if (content != null) {
			if (!(content instanceof Map<?, ?> map)) {
				throw wrongType(content, "value of type embed.configYAML");
			}
			add(map, "", settings);
		}
		return settings;
	}

	private static void add(Map<?, ?> map, String path, List<Setting> settings) throws FlagException {
		Map<String, @Nullable Object> sorted = new TreeMap<>();
		map.forEach((name, value) -> sorted.put(String.valueOf(name), value));
		for (Map.Entry<String, @Nullable Object> entry : sorted.entrySet()) {
			String key = path + entry.getKey().toLowerCase(Locale.ROOT);
			Object value = entry.getValue();
			String type = sectionType(key);
			if (value == null) {
				continue;
			}
			if (type == null) {
				settings.add(new Setting(key, flag(key), value));
			}
			else if (value instanceof Map<?, ?> section) {
				add(section, key + ".", settings);
			}
			else {
				throw wrongType(value, "struct field " + field(key) + " of type " + type);
			}
		}
	}

	private static @Nullable String sectionType(String key) {
		return switch (key) {
			case CLIENT, PEER -> "embed.securityConfig";
			case SOCKET -> "transport.SocketOpts";
			case DISCOVERY -> "v3discovery.DiscoveryConfig";
			case DISCOVERY_CLIENT -> "clientv3.ConfigSpec";
			case DISCOVERY_TLS -> "clientv3.SecureConfig";
			case DISCOVERY_LOGIN -> "clientv3.AuthConfig";
			default -> null;
		};
	}

	private static @Nullable EtcdFlag flag(String key) {
		int point = key.lastIndexOf('.');
		String name = key.substring(point + 1);
		return switch (key.substring(0, Math.max(0, point))) {
			case "" -> IN_SECTIONS.matcher(name).matches() ? null : EtcdFlag.of(name);
			case CLIENT -> TLS_KEYS.contains(name) ? clientFlag(name) : null;
			case PEER -> EtcdFlag.of((name.startsWith("allowed-") ? "peer-cert-" : "peer-") + name);
			case SOCKET -> EtcdFlag.of("socket-" + name);
			case DISCOVERY, DISCOVERY_CLIENT, DISCOVERY_TLS -> EtcdFlag.of("discovery-" + name);
			case DISCOVERY_LOGIN -> switch (name) {
				case "username" -> EtcdFlag.DISCOVERY_USER;
				case "password" -> EtcdFlag.DISCOVERY_PASSWORD;
				default -> null;
			};
			default -> null;
		};
	}

	private static @Nullable EtcdFlag clientFlag(String name) {
		return switch (name) {
			case "allowed-cn" -> EtcdFlag.CLIENT_CERT_ALLOWED_CN;
			case "allowed-hostname" -> EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME;
			default -> EtcdFlag.of(name);
		};
	}

	/** The name of a field in the errors of Go's decoder. */
	private static String field(String key) {
		int point = key.indexOf('.');
		String parent = SEPARATE.contains((point < 0) ? key : key.substring(0, point)) ? "configJSON." : "Config.";
		if (point < 0) {
			return "configYAML." + parent + key;
		}
		String struct = switch (key.substring(0, key.lastIndexOf('.'))) {
			case CLIENT, PEER -> "securityConfig.";
			case SOCKET -> "SocketOpts.";
			case DISCOVERY -> "DiscoveryConfig.";
			case DISCOVERY_TLS -> "SecureConfig.";
			case DISCOVERY_LOGIN -> "AuthConfig.";
			default -> "ConfigSpec.";
		};
		return struct + parent + key;
	}

	private static FlagException wrongType(Object value, String target) {
		return new FlagException("error unmarshaling JSON: while decoding JSON: json: cannot unmarshal " + typeOf(value)
				+ " into Go " + target);
	}

	private static String typeOf(Object value) {
		if (value instanceof Map) {
			return "object";
		}
		if (value instanceof Collection) {
			return "array";
		}
		if (value instanceof Number) {
			return "number";
		}
		return (value instanceof Boolean) ? "bool" : "string";
	}

	/**
	 * A setting. Its value can only be examined if it has a flag.
	 *
	 * @param key the keys that lead to it, in lower case and separated by dots
	 * @param flag the corresponding flag, or {@code null} if etcd ignores the key
	 * @param content the value in the file
	 */
	public record Setting(String key, @Nullable EtcdFlag flag, Object content) {

		/**
		 * Whether the value is empty in a way that leaves the flag unset, as templates
		 * write it.
		 * @return {@code false} for an empty value that has a meaning or is invalid
		 */
		public boolean selectsDefault() {
			EtcdFlag known = requireNonNull(this.flag);
			if (known == EtcdFlag.SELF_SIGNED_CERT_VALIDITY) {
				return this.content instanceof Number years && years.doubleValue() == 0;
			}
			return switch (known.kind()) {
				case TEXTS, NAMES -> this.content.equals(TEXTS.contains(known) ? "" : List.of());
				case URLS -> this.content.equals("");
				default ->
					this.content.equals("") && (known.isDefaultIfEmpty() || known == EtcdFlag.INITIAL_CLUSTER_STATE);
			};
		}

		/**
		 * Reads the value.
		 * @return the value, of the type of the flag's {@linkplain FlagKind kind}
		 * @throws FlagException if etcd rejects it, with the message of etcd
		 */
		public Object read() throws FlagException {
			EtcdFlag known = requireNonNull(this.flag);
			FlagKind kind = known.kind();
			return switch (kind) {
				case BOOLEAN -> require(this.content instanceof Boolean, this.content, kind.goType());
				case INT, INT64, UINT, UINT64, UINT32 -> number(kind);
				case DURATION -> Duration.ofNanos(number(kind));
				case TEXTS, NAMES -> TEXTS.contains(known) ? kind.read(text()) : list(kind);
				case URLS -> urls(known);
				// Unlike on the command line, etcd checks the allowed values later.
				case TEXT -> text();
				case GATES, ORIGINS -> known.read(text());
			};
		}

		private Object require(boolean fits, Object value, String type) throws FlagException {
			if (!fits) {
				throw wrongType(value, "struct field " + field(this.key) + " of type " + type);
			}
			return value;
		}

		private String text() throws FlagException {
			return (String) require(this.content instanceof String, this.content, "string");
		}

		private Object list(FlagKind kind) throws FlagException {
			require(this.content instanceof Collection, this.content, kind.goType());
			List<String> texts = new ArrayList<>();
			for (Object element : (Collection<?>) this.content) {
				texts.add((element != null) ? (String) require(element instanceof String, element, "string") : "");
			}
			return List.copyOf(texts);
		}

		private Object urls(EtcdFlag known) throws FlagException {
			try {
				return known.read(text());
			}
			catch (FlagException ex) {
				throw (this.content instanceof String)
						? new ConfigUrlException("unexpected error setting up " + this.key + ": " + ex.getMessage())
						: ex;
			}
		}

		private Long number(FlagKind kind) throws FlagException {
			require(this.content instanceof Number, this.content, kind.goType());
			try {
				String plain = new BigDecimal(this.content.toString()).toBigIntegerExact().toString();
				return (Long) ((kind == FlagKind.DURATION) ? FlagKind.INT64 : kind).read(plain);
			}
			catch (ArithmeticException | FlagException ex) {
				throw new FlagException("error unmarshaling JSON: while decoding JSON: json: cannot unmarshal number "
						+ this.content + " into Go struct field " + field(this.key) + " of type " + kind.goType());
			}
		}

	}

}
