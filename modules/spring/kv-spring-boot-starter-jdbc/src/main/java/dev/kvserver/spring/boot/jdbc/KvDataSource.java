package dev.kvserver.spring.boot.jdbc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import javax.sql.DataSource;

import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Qualifies the {@link DataSource} bean from which the store takes its connections. The
 * bean is used as it is, so it should be a pool with two connections that nothing else
 * uses. Declare it with {@code @Bean(defaultCandidate = false)}, since it would otherwise
 * also replace the data source that Spring Boot configures for the application.
 */
@Target({ ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface KvDataSource {

}
