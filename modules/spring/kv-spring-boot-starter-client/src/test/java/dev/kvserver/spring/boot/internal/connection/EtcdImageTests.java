package dev.kvserver.spring.boot.internal.connection;

import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockEnvironment;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Connection details of containers, tested without starting one.
 */
class EtcdImageTests {

	private final ConnectionDetailsFactories factories = new ConnectionDetailsFactories(
			EtcdImageTests.class.getClassLoader());

	@Test
	void passwordOfTheImageIsThatOfRoot() {
		EtcdImage image = new Image(Map.of("ETCD_ROOT_PASSWORD", "secret"));
		assertThat(image.getUsername()).isEqualTo("root");
		assertThat(image.getPassword()).isEqualTo("secret");
		assertThat(new Image(Map.of()).getUsername()).isNull();
		assertThat(new Image(Map.of("ETCD_ROOT_PASSWORD", "")).getPassword()).isNull();
	}

	@ParameterizedTest
	@CsvSource({ "registry.example/coreos/etcd:v3.6.0,true", "registry.example:5000/etcd-development/etcd:v3.6.0,true",
			"bitnami/etcd:3,true", "etcd,true", "redis:7,false", "mine/etcd-browser,false" })
	void serviceOfDockerComposeIsDetectedByItsImage(String image, boolean known) throws Exception {
		DockerComposeConnectionSource source = composeSource(new Service(image));
		Map<Class<?>, ConnectionDetails> details = this.factories.getConnectionDetails(source, false);
		assertThat(details.containsKey(KvConnectionDetails.class)).isEqualTo(known);
	}

	@ParameterizedTest
	@CsvSource({ "'',false", "embedded,false", "standalone,false", "external,true" })
	void serviceOfDockerComposeOnlyCountsWithoutAnEmbeddedServer(String mode, boolean used) throws Exception {
		DockerComposeConnectionSource source = composeSource(new Service("bitnami/etcd"),
				new MockEnvironment().withProperty("kv.server.mode", mode));
		KvConnectionDetails details = new KvDockerComposeConnectionDetailsFactory(true).getConnectionDetails(source);
		assertThat(details != null).isEqualTo(used);
	}

	@Test
	void serviceOfDockerComposeProvidesConnectionDetails() throws Exception {
		KvConnectionDetails details = (KvConnectionDetails) requireNonNull(
				this.factories.getConnectionDetails(composeSource(new Service("bitnami/etcd")), true)
					.get(KvConnectionDetails.class));
		assertThat(details.getEndpoints()).containsExactly("compose.example:32379");
		assertThat(details.getUsername()).isEqualTo("root");
		assertThat(details.getPassword()).isEqualTo("secret");
		assertThat(details.getSslBundle()).isNull();
	}

	@ParameterizedTest
	@CsvSource({ "registry.example/coreos/etcd:v3.6.0,true", "registry.example:5000/etcd-development/etcd:v3.6.0,true",
			"bitnami/etcd:3,true", "etcd,true", "redis:7,false" })
	void containerIsDetectedByItsImage(String image, boolean known) throws Exception {
		try (StoppedContainer container = new StoppedContainer(image)) {
			Map<Class<?>, ConnectionDetails> details = this.factories.getConnectionDetails(containerSource(container),
					false);
			assertThat(details.containsKey(KvConnectionDetails.class)).isEqualTo(known);
		}
	}

	@Test
	void containerOfTestcontainersProvidesConnectionDetails() throws Exception {
		try (StoppedContainer container = new StoppedContainer("bitnami/etcd")) {
			KvConnectionDetails details = (KvConnectionDetails) requireNonNull(
					this.factories.getConnectionDetails(containerSource(container), true)
						.get(KvConnectionDetails.class));
			((InitializingBean) details).afterPropertiesSet();
			assertThat(details.getEndpoints()).containsExactly("container.example:32379");
			assertThat(details.getUsername()).isEqualTo("root");
			assertThat(details.getPassword()).isEqualTo("secret");
		}
	}

	private static ContainerConnectionSource<?> containerSource(Container<?> container) throws Exception {
		for (Constructor<?> constructor : ContainerConnectionSource.class.getDeclaredConstructors()) {
			if (constructor.getParameterTypes()[4] == MergedAnnotation.class) {
				constructor.setAccessible(true);
				MergedAnnotation<ServiceConnection> annotation = MergedAnnotation.of(ServiceConnection.class);
				Supplier<Container<?>> supplier = () -> container;
				return (ContainerConnectionSource<?>) constructor.newInstance("test", null, container.getClass(),
						container.getDockerImageName(), annotation, supplier, null,
						MergedAnnotations.from(EtcdImageTests.class));
			}
		}
		throw new AssertionError("another constructor");
	}

	private static DockerComposeConnectionSource composeSource(RunningService service) throws Exception {
		return composeSource(service, new StandardEnvironment());
	}

	private static DockerComposeConnectionSource composeSource(RunningService service, Environment environment)
			throws Exception {
		Constructor<DockerComposeConnectionSource> constructor = DockerComposeConnectionSource.class
			.getDeclaredConstructor(RunningService.class, Environment.class);
		constructor.setAccessible(true);
		return constructor.newInstance(service, environment);
	}

	/** A container that is not started. */
	private static final class StoppedContainer extends GenericContainer<StoppedContainer> {

		private final String name;

		StoppedContainer(String image) {
			super(DockerImageName.parse(image));
			this.name = image;
			addEnv("ETCD_ROOT_PASSWORD", "secret");
		}

		@Override
		public void start() {
			// There may be no Docker here.
		}

		@Override
		public String getHost() {
			return "container.example";
		}

		@Override
		public Integer getMappedPort(int originalPort) {
			return 30_000 + originalPort;
		}

		@Override
		public String getDockerImageName() {
			return this.name;
		}

	}

	/** A service that is not running. */
	private record Service(String imageName) implements RunningService {

		@Override
		public String name() {
			return "store";
		}

		@Override
		public ImageReference image() {
			return ImageReference.of(this.imageName);
		}

		@Override
		public String host() {
			return "compose.example";
		}

		@Override
		public ConnectionPorts ports() {
			return new Ports();
		}

		@Override
		public Map<String, String> env() {
			return Map.of("ETCD_ROOT_PASSWORD", "secret");
		}

		@Override
		public Map<String, String> labels() {
			return Map.of();
		}

	}

	/** Maps all ports. */
	private static final class Ports implements ConnectionPorts {

		@Override
		@SuppressWarnings("removal")
		public int get(int containerPort) {
			return get(containerPort, "tcp");
		}

		@Override
		public int get(int containerPort, @Nullable String protocol) {
			return 30_000 + containerPort;
		}

		@Override
		public List<Integer> getAll() {
			return List.of(get(EtcdImage.PORT));
		}

		@Override
		public List<Integer> getAll(@Nullable String protocol) {
			return getAll();
		}

	}

	private record Image(Map<String, String> environment) implements EtcdImage {

		@Override
		public List<String> getEndpoints() {
			return List.of();
		}

	}

}
