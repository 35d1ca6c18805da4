package dev.kvserver.sample.cluster;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The settings that can be changed in the store while the application runs.
 *
 * @param readOnly whether changes of flags over HTTP are rejected
 */
@ConfigurationProperties("sample")
record SampleProperties(boolean readOnly) {
}
