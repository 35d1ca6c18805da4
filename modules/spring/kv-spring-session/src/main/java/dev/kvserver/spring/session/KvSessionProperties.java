package dev.kvserver.spring.session;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;

/**
 * Configuration properties of HTTP sessions.
 */
@ConfigurationProperties("kv.session")
public class KvSessionProperties implements KvPropertyGroup {

	/**
	 * Whether to keep the HTTP sessions in the store.
	 */
	private boolean enabled = true;

	/**
	 * Prefix of the keys of all sessions. Defaults to 'sessions/' followed by the
	 * application's name, or by its package if it has no name.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private @Nullable String prefix;

	/**
	 * Which attributes are checked for changes when a session is saved: only attributes
	 * that were set, or also attributes that were read.
	 */
	private SaveMode saveMode = SaveMode.ON_GET_ATTRIBUTE;

	/**
	 * When a servlet application stores changes: before the response is sent, or at once.
	 */
	private FlushMode flushMode = FlushMode.ON_SAVE;

	/**
	 * Whether new sessions are announced even if this application has no listener for
	 * them, for the meter 'kv.session.events' or for another application that shares the
	 * sessions. An announcement takes a second write.
	 */
	private boolean createdEvents;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public @Nullable String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(@Nullable String prefix) {
		this.prefix = prefix;
	}

	public SaveMode getSaveMode() {
		return this.saveMode;
	}

	public void setSaveMode(SaveMode saveMode) {
		this.saveMode = saveMode;
	}

	public FlushMode getFlushMode() {
		return this.flushMode;
	}

	public void setFlushMode(FlushMode flushMode) {
		this.flushMode = flushMode;
	}

	public boolean isCreatedEvents() {
		return this.createdEvents;
	}

	public void setCreatedEvents(boolean createdEvents) {
		this.createdEvents = createdEvents;
	}

}
