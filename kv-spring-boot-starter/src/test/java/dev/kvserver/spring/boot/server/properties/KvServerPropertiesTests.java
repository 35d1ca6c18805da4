package dev.kvserver.spring.boot.server.properties;

import java.util.Map;
import java.util.SortedMap;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.autoconfigure.MetadataJson;
import dev.kvserver.spring.boot.server.internal.options.MappedOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class KvServerPropertiesTests {

	private final SortedMap<String, Map<String, @Nullable Object>> metadata = MetadataJson.properties();

	@Test
	void everyPropertyHasADescriptionInSpringsStyle() {
		assertThat(this.metadata).hasSizeGreaterThan(20);
		this.metadata.forEach((name, property) -> {
			String description = String.valueOf(property.get("description"));
			assertThat(description).as(name).matches("(?s)[A-Z].{10,}\\.").doesNotMatch("^(The|A|An) .*");
			assertThat(description).as(name).doesNotContain("\n", "{@", "  ");
			if (String.valueOf(property.get("type")).equals("java.lang.Boolean")) {
				assertThat(description).as(name).startsWith("Whether ");
			}
		});
	}

	@Test
	void everyPropertyHasATypeThatAnIdeCanShow() {
		this.metadata.forEach((name, property) -> assertThat(property.get("type")).as(name).isNotNull());
	}

	@Test
	void defaultsAreThoseOfTheServerExceptForHistoryRevisionsAndLeases() {
		Map<String, String> likeEtcd = Map.of("kv.server.compaction.retention", "0", "kv.server.lease.checkpoint",
				"false", "kv.server.store.continue-revisions", "false");
		KvServerProperties properties = new Binder(new MapConfigurationPropertySource(likeEtcd))
			.bindOrCreate("kv.server", KvServerProperties.class);
		KvServerOptions options = MappedOptions.of(properties, new KvClusterProperties(), null);
		KvServerOptions expected = KvServerOptions.builder().clock(options.clock()).build();
		assertThat(options).isEqualTo(expected);
	}

}
