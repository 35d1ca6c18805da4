package dev.kvserver.spring.boot.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.StringUtils;

/**
 * Configuration properties of leader elections.
 */
@ConfigurationProperties("kv.leader")
public class KvLeaderProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys of all elections. The name of the role follows.
	 */
	private String prefix = "leaders/";

	/**
	 * Time after which another instance becomes the leader if the leader has failed. A
	 * leader that cannot reach the server stops a tenth of this time earlier.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration timeToLive = Duration.ofSeconds(10);

	/**
	 * Name of this instance that other instances see, also as the holder of locks.
	 * Defaults to the names of the application and the host, and the process ID.
	 */
	private @Nullable String identity;

	/**
	 * Time to wait for work of the leader before it hands over the leadership, for
	 * example at shutdown. Work that takes longer is interrupted.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration handOverTimeout = Duration.ofSeconds(20);

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

	public Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

	public @Nullable String getIdentity() {
		return this.identity;
	}

	public void setIdentity(@Nullable String identity) {
		this.identity = StringUtils.hasText(identity) ? identity : null;
	}

	public Duration getHandOverTimeout() {
		return this.handOverTimeout;
	}

	public void setHandOverTimeout(Duration handOverTimeout) {
		this.handOverTimeout = handOverTimeout;
	}

}
