package dev.kvserver.spring.boot.internal.connection;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;

/** What the connection details of all containers with an image of etcd have in common. */
interface EtcdImage extends KvConnectionDetails {

	/** The names of the images, without registry and tag. */
	List<String> NAMES = List.of("coreos/etcd", "etcd-development/etcd", "bitnami/etcd", "etcd");

	int PORT = 2379;

	/** Returns the environment variables of the container. */
	Map<String, String> environment();

	static String endpoint(String host, int port) {
		return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
	}

	@Override
	default @Nullable String getUsername() {
		return (getPassword() != null) ? "root" : null;
	}

	/** The variable enables authentication in Bitnami's image. */
	@Override
	default @Nullable String getPassword() {
		String password = environment().get("ETCD_ROOT_PASSWORD");
		return (password == null || password.isEmpty()) ? null : password;
	}

}
