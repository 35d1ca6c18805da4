package dev.kvserver.spring.boot.server.internal.options;

/**
 * A bean of this type says that the application has {@code kv-spring-boot-starter-jdbc},
 * and thus expects its store in a database. It also exists if the application defines the
 * options of the store itself.
 */
public final class DatabaseStarter {

}
