package dev.kvserver.spring.boot.properties;

import java.time.Duration;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.StringUtils;

/**
 * Configuration properties of leader elections.
 */
@ConfigurationProperties("kv.leader")
public class KvLeaderProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys of all elections. The role name is appended to it.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private String prefix = "leaders/";

	/**
	 * Time after which another instance becomes the leader if the leader has failed. A
	 * leader that cannot reach the server gives up the leadership after 90% of this time.
	 */
	private Duration timeToLive = Duration.ofSeconds(10);

	/**
	 * Name by which other instances identify this instance as a leader or lock holder.
	 * Defaults to a combination of the application name, the host name and the process
	 * ID.
	 */
	@Setting(Treatment.DEPLOYMENT_ONLY)
	private @Nullable String identity;

	/**
	 * Time to wait for the leader's running work before handing over the leadership, for
	 * example at shutdown. Work that takes longer is interrupted.
	 */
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
