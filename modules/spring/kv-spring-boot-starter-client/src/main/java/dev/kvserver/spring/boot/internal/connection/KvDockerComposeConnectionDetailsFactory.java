package dev.kvserver.spring.boot.internal.connection;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.ssl.SslBundle;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;

/**
 * Creates {@link KvConnectionDetails} for an etcd service of Docker Compose, unless the
 * application has an embedded server. In that case, the service is assumed to be there
 * for another product.
 */
class KvDockerComposeConnectionDetailsFactory extends DockerComposeConnectionDetailsFactory<KvConnectionDetails> {

	private static final Log logger = LogFactory.getLog(KvDockerComposeConnectionDetailsFactory.class);

	private final boolean serverStarterPresent;

	KvDockerComposeConnectionDetailsFactory() {
		this(BootstrapServer.Provider.find() != null);
	}

	KvDockerComposeConnectionDetailsFactory(boolean serverStarterPresent) {
		super(EtcdImage.NAMES.toArray(String[]::new));
		this.serverStarterPresent = serverStarterPresent;
	}

	@Override
	protected @Nullable KvConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
		if (this.serverStarterPresent && ServerMode.of(source.getEnvironment()).hasServer()) {
			logger.info("The KV client ignores the Docker Compose service '" + source.getRunningService().name()
					+ "', since the application has an embedded server. To use it, set 'kv.server.mode=external'");
			return null;
		}
		return new Details(source.getRunningService());
	}

	private static final class Details extends DockerComposeConnectionDetails implements EtcdImage, DefaultSecret {

		private final RunningService service;

		private final @Nullable SslBundle bundle;

		Details(RunningService service) {
			super(service);
			this.service = service;
			this.bundle = getSslBundle(service);
		}

		@Override
		@SuppressWarnings("removal") // Spring Boot 4.1 has no getTcp.
		public List<String> getEndpoints() {
			return List.of(EtcdImage.endpoint(this.service.host(), this.service.ports().get(EtcdImage.PORT)));
		}

		@Override
		public Map<String, String> environment() {
			return this.service.env();
		}

		@Override
		public @Nullable SslBundle getSslBundle() {
			return this.bundle;
		}

		@Override
		public String defaultSecret() {
			return GeneratedSecrets.ofFile(secretFiles().get(0));
		}

		/**
		 * The secret file is in the home directory, since the applications on a
		 * developer's machine share the service.
		 */
		@Override
		public List<Path> secretFiles() {
			return List.of(Path.of(System.getProperty("user.home"), ".kv-encryption-secret"));
		}

	}

}
