package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;

/**
 * Lifecycle properties of the embedded server.
 */
public class LifecycleProperties {

	/**
	 * Maximum time to wait for active calls during shutdown.
	 */
	private Duration shutdownGrace = Duration.ofSeconds(5);

	/**
	 * Time within which a failed server must recover before the liveness state of the
	 * application becomes 'broken'.
	 */
	private Duration recoveryTimeout = Duration.ofMinutes(5);

	public Duration getShutdownGrace() {
		return this.shutdownGrace;
	}

	public void setShutdownGrace(Duration shutdownGrace) {
		this.shutdownGrace = shutdownGrace;
	}

	public Duration getRecoveryTimeout() {
		return this.recoveryTimeout;
	}

	public void setRecoveryTimeout(Duration recoveryTimeout) {
		this.recoveryTimeout = recoveryTimeout;
	}

	void applyTo(KvServerOptions.Builder server) {
		OptionsMapper.of("kv.server.lifecycle", server)
			.set("recovery-timeout", this.recoveryTimeout, KvServerOptions.Builder::recoveryTimeout)
			.set("shutdown-grace", this.shutdownGrace, KvServerOptions.Builder::shutdownGrace);
	}

}
