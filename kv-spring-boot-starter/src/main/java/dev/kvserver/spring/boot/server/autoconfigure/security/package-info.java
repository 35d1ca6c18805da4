/** Public: the auto-configurations for Spring Security on etcd's services. */
@NullMarked
package dev.kvserver.spring.boot.server.autoconfigure.security;

import org.jspecify.annotations.NullMarked;
