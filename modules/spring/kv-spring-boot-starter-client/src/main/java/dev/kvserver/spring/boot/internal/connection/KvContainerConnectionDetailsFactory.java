package dev.kvserver.spring.boot.internal.connection;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;

/**
 * Creates {@link KvConnectionDetails} for an etcd container that is annotated with
 * {@code @ServiceConnection}.
 */
class KvContainerConnectionDetailsFactory extends ContainerConnectionDetailsFactory<Container<?>, KvConnectionDetails> {

	KvContainerConnectionDetailsFactory() {
		super(EtcdImage.NAMES);
	}

	@Override
	protected KvConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
		return new Details(source);
	}

	/** Reads the container on demand, since it may not have been started yet. */
	private static final class Details extends ContainerConnectionDetails<Container<?>>
			implements EtcdImage, DefaultSecret {

		Details(ContainerConnectionSource<Container<?>> source) {
			super(source);
		}

		@Override
		public List<String> getEndpoints() {
			return List.of(EtcdImage.endpoint(getContainer().getHost(), getContainer().getMappedPort(EtcdImage.PORT)));
		}

		@Override
		public String defaultSecret() {
			return GeneratedSecrets.ofProcess();
		}

		@Override
		public @Nullable SslBundle getSslBundle() {
			return super.getSslBundle();
		}

		@Override
		public Map<String, String> environment() {
			return getContainer().getEnvMap();
		}

	}

}
