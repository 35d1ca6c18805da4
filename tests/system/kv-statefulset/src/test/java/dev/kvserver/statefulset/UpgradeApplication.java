package dev.kvserver.statefulset;

import java.io.IOException;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvReport;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.spring.cache.KvCacheAutoConfiguration;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static java.util.Objects.requireNonNull;

/**
 * Adds a cache and the Actuator's endpoint to the web application. These classes also run
 * on the previous build, so they can only use what that has.
 */
@EnableCaching
@Import(WebApplication.class)
@ImportAutoConfiguration({ KvCacheAutoConfiguration.class, KvServerEndpointAutoConfiguration.class })
final class UpgradeApplication {

	public static void main(String[] arguments) throws IOException {
		PodApplication.run(UpgradeApplication.class, WebApplicationType.SERVLET);
	}

	@Bean
	PodApplication.Requests requests(KvServer server, KvServerEndpoint endpoint, CacheManager caches) {
		Cache cache = requireNonNull(caches.getCache("notes"));
		return (name, argument) -> switch (name) {
			case "note" -> {
				cache.put("last", argument);
				yield List.of(argument);
			}
			case "cached" -> List.of(String.valueOf(cache.get("last", String.class)));
			case "back-up" -> List.of(Long.toString(server.admin().backUp()));
			case "builds" -> endpoint.kv().members().stream().map(UpgradeApplication::describe).toList();
			default -> throw new IllegalArgumentException(name);
		};
	}

	private static String describe(KvReport.MemberRow member) {
		KvBuild build = member.build();
		return member.name() + " " + ((build != null) ? build.version() : "unknown");
	}

}
