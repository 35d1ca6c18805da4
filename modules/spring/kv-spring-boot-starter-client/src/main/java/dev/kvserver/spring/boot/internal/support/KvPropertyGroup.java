package dev.kvserver.spring.boot.internal.support;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * A {@link ConfigurationProperties} class that owns its prefix: an unknown property under
 * the prefix causes startup to fail. The class must be listed under this interface in
 * {@code META-INF/spring.factories}, and have a constructor without parameters.
 */
public interface KvPropertyGroup {

}
