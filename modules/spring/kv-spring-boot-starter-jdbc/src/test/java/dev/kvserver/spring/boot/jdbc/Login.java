package dev.kvserver.spring.boot.jdbc;

import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;

/** Connection details, as a service connection or Docker Compose provides them. */
record Login(String getJdbcUrl, String getUsername, String getPassword) implements JdbcConnectionDetails {

}
