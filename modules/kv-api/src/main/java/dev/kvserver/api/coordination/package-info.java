/**
 * The queues that etcd's locks and elections are made of, for the services of the server
 * and for the client. Applications use the client's classes instead.
 */
@NullMarked
package dev.kvserver.api.coordination;

import org.jspecify.annotations.NullMarked;
