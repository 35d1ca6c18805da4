package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.support.OptionsMapper;
import org.springframework.boot.convert.DurationUnit;

/**
 * Lifecycle properties of the embedded server.
 */
public class LifecycleProperties {

	/**
	 * Lifecycle phase in which the port is closed, and in which it is reopened when a
	 * stopped context is restarted. By default, the port is closed after nearly all other
	 * beans have stopped.
	 */
	private int phase = -2147482624;

	/**
	 * Lifecycle phase in which the server ends streams and waits for active calls. The
	 * default is the phase of the graceful shutdown of web servers.
	 */
	private int drainPhase = 2147482623;

	/**
	 * Maximum time to wait for active calls during shutdown.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration shutdownGrace = Duration.ofSeconds(5);

	/**
	 * Time within which a failed server must recover before the liveness state of the
	 * application becomes 'broken'.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration recoveryTimeout = Duration.ofMinutes(5);

	public int getPhase() {
		return this.phase;
	}

	public void setPhase(int phase) {
		this.phase = phase;
	}

	public int getDrainPhase() {
		return this.drainPhase;
	}

	public void setDrainPhase(int drainPhase) {
		this.drainPhase = drainPhase;
	}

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
