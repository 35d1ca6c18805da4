package dev.kvserver.spring.boot.internal.connection;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/** Names, port and environment variables of container images of etcd. */
final class EtcdImage {

	/** The names of the images, without registry and tag. */
	static final List<String> NAMES = List.of("coreos/etcd", "etcd-development/etcd", "bitnami/etcd", "etcd");

	static final int PORT = 2379;

	/** Enables authentication in Bitnami's image. */
	private static final String ROOT_PASSWORD = "ETCD_ROOT_PASSWORD";

	private EtcdImage() {
	}

	static String endpoint(String host, int port) {
		return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
	}

	static @Nullable String username(Map<String, String> environment) {
		return (password(environment) != null) ? "root" : null;
	}

	static @Nullable String password(Map<String, String> environment) {
		String password = environment.get(ROOT_PASSWORD);
		return (password == null || password.isEmpty()) ? null : password;
	}

}
