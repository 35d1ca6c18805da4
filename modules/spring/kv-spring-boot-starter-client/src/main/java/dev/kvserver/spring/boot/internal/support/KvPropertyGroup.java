package dev.kvserver.spring.boot.internal.support;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * A {@link ConfigurationProperties} class whose prefix has no other properties: an
 * unknown name below it fails the start. It must be listed under this interface in
 * {@code META-INF/spring.factories}, and have a constructor without parameters.
 */
public interface KvPropertyGroup {

}
