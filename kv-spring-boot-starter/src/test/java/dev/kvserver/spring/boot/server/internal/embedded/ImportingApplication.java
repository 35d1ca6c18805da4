package dev.kvserver.spring.boot.server.internal.embedded;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.config.KvConfigChangedEvent;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

import static java.util.Objects.requireNonNull;

/** An application named 'orders' that records changes of its configuration. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ SslAutoConfiguration.class, KvServerAutoConfiguration.class, KvClientAutoConfiguration.class,
		KvConfigAutoConfiguration.class })
class ImportingApplication {

	private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

	/** Starts it with {@code name=value} arguments, which take precedence over files. */
	static ConfigurableApplicationContext run(String... properties) {
		List<String> arguments = new ArrayList<>(
				List.of("--spring.application.name=orders", "--kv.config.allow=a,size", "--kv.config.settle-time=0"));
		List.of(properties).forEach((property) -> arguments.add("--" + property));
		return new SpringApplicationBuilder(ImportingApplication.class).web(WebApplicationType.NONE)

			.bannerMode(Banner.Mode.OFF)
			.logStartupInfo(false)
			.properties("kv.client.request-timeout=30s")
			.run(arguments.toArray(String[]::new));
	}

	@EventListener
	void changed(KvConfigChangedEvent event) {
		this.changes.add(event.getNames());
	}

	/** Waits for the next change. */
	Set<String> nextChange() throws InterruptedException {
		return requireNonNull(this.changes.poll(30, TimeUnit.SECONDS), "nothing has changed");
	}

}
