package dev.kvserver.spring.boot.server;

import java.util.List;

import io.grpc.BindableService;

/**
 * etcd's gRPC services, for a server that the application builds itself. The starter
 * defines this bean whenever it has an embedded server. The bean opens no port, and gRPC
 * starters do not discover the services through it.
 * <p>
 * Each service applies the same authentication, guards and interceptors as the client
 * port. It rejects calls that do not meet the requirements of {@code kv.server.tls},
 * unless {@code kv.server.allow-less-protected-ports} is set. The service's interceptors
 * include the global interceptors. A Spring gRPC server therefore runs the global
 * interceptors twice, unless {@code kv.server.grpc.expose-on-application-server} is set.
 * Watches and other streams end when the application context stops.
 * <p>
 * The methods are thread-safe, do not block, and never return {@code null}. A service may
 * be added to several servers. Applications do not implement this interface.
 */
public interface KvGrpcServices {

	/**
	 * Returns the service that reads and writes keys.
	 * @return {@code etcdserverpb.KV}
	 */
	BindableService kv();

	/**
	 * Returns the service that streams changes to keys.
	 * @return {@code etcdserverpb.Watch}
	 */
	BindableService watch();

	/**
	 * Returns the service that grants, renews and revokes leases.
	 * @return {@code etcdserverpb.Lease}
	 */
	BindableService lease();

	/**
	 * Returns the service that logs clients in, and manages users and roles.
	 * @return {@code etcdserverpb.Auth}
	 */
	BindableService auth();

	/**
	 * Returns the service that lists and changes the members.
	 * @return {@code etcdserverpb.Cluster}
	 */
	BindableService cluster();

	/**
	 * Returns the service that provides the status, alarms and snapshots.
	 * @return {@code etcdserverpb.Maintenance}
	 */
	BindableService maintenance();

	/**
	 * Returns the service that elects leaders. Its clients also need {@link #lease()}.
	 * @return {@code v3electionpb.Election}
	 * @throws IllegalStateException if {@code kv.server.election.enabled} is false
	 */
	BindableService election();

	/**
	 * Returns the service that grants locks. Its clients also need {@link #lease()}.
	 * @return {@code v3lockpb.Lock}
	 * @throws IllegalStateException if {@code kv.server.lock.enabled} is false
	 */
	BindableService lock();

	/**
	 * Returns all of these services that are enabled. gRPC's services for health and
	 * reflection are not among them.
	 * @return an unmodifiable list
	 */
	List<BindableService> all();

}
