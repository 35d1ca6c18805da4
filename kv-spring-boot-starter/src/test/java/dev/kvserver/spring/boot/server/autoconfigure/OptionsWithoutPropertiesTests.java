package dev.kvserver.spring.boot.server.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The changelog's way to set the options that have no property. */
class OptionsWithoutPropertiesTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));

	@Test
	void customizerChangesThePortAndKeepsItsProperties() {
		KvServerOptionsCustomizer customizer = (options) -> options.healthService(false)
			.port(options.build()
				.port()
				.toBuilder()
				.handshakeTimeout(Duration.ofSeconds(30))
				.httpIdleTimeout(Duration.ofMinutes(1))
				.maxBufferedBytes(16 << 20)
				.build());
		this.runner.withPropertyValues("kv.server.grpc.max-resets=7")
			.withBean(KvServerOptionsCustomizer.class, () -> customizer)
			.run((context) -> {
				KvServerOptions options = context.getBean(KvServerOptions.class);
				assertThat(options.healthService()).isFalse();
				assertThat(options.port().handshakeTimeout()).hasSeconds(30);
				assertThat(options.port().httpIdleTimeout()).hasMinutes(1);
				assertThat(options.port().maxBufferedBytes()).isEqualTo(16 << 20);
				assertThat(options.port().maxResets()).isEqualTo(7);
			});
	}

	@Test
	void customizerChangesThePeers(@TempDir Path directory) {
		KvServerOptionsCustomizer customizer = (builder) -> {
			ClusterOptions cluster = builder.build().cluster();
			PeerOptions peers = requireNonNull(cluster.peers()).toBuilder().initialCorruptCheck(true).build();
			builder.cluster(cluster.toBuilder().peers(peers).build());
		};
		KvClusterProperties members = new Binder(new MapConfigurationPropertySource(
				Map.of("kv.cluster.members", "a=http://127.0.0.1:1,b=http://127.0.0.1:2")))
			.bindOrCreate("kv.cluster", KvClusterProperties.class);
		KvServerProperties server = new KvServerProperties();
		server.setName("a");
		KvServerOptions options = ServerOptionsMapper.options(server, members, new KvBackupProperties(), new Binder(),
				null, StoreOptions.builder().dataDirectory(directory).build(), KeepaliveOptions.builder().build(),
				customizer, null);
		assertThat(requireNonNull(options.cluster().peers()).initialCorruptCheck()).isTrue();
		assertThat(options.cluster().peers().initialMembers()).containsOnlyKeys("a", "b");
	}

}
