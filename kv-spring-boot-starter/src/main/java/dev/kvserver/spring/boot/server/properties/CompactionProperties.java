package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.settings.Durations;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Compaction properties of the embedded server.
 */
public class CompactionProperties {

	private static final String REVISIONS_REQUIRED = "It must be a number of revisions when "
			+ "'kv.server.compaction.mode' is 'revision'";

	/**
	 * Automatic compaction mode (etcd: --auto-compaction-mode).
	 */
	private CompactionMode mode = CompactionMode.PERIODIC;

	/**
	 * History to keep (etcd: --auto-compaction-retention). A duration or a number of
	 * hours in mode 'periodic', a number of revisions in mode 'revision'. Less is kept if
	 * the quota or the heap runs short. Automatic compaction is disabled when 0, which is
	 * etcd's default. When not set, all history is kept until it reaches 16MB. Beyond
	 * that size, the last hour is kept, or the last five minutes with
	 * 'kv.server.store.jdbc.copy-dir'.
	 */
	@Setting(Treatment.DEFAULT_UNIT)
	private @Nullable String retention;

	public CompactionMode getMode() {
		return this.mode;
	}

	public void setMode(CompactionMode mode) {
		this.mode = mode;
	}

	public @Nullable String getRetention() {
		return this.retention;
	}

	public void setRetention(@Nullable String retention) {
		this.retention = retention;
	}

	void applyTo(KvServerOptions.Builder server) {
		if (this.retention == null && this.mode == CompactionMode.REVISION) {
			throw new InvalidConfigurationPropertyValueException("kv.server.compaction.retention", null,
					REVISIONS_REQUIRED + ".");
		}
		server.compactionPolicy(CompactionPolicy.standard(server.build().store()));
		OptionsMapper.of("kv.server.compaction", server)
			.set("retention", this.retention, (options, value) -> options.compactionPolicy(policy(value)));
		server.earlyCompaction(!(server.build().compactionPolicy() instanceof CompactionPolicy.None));
	}

	private CompactionPolicy policy(String retention) {
		boolean revisions = this.mode == CompactionMode.REVISION;
		return CompactionPolicy.parse(retention, revisions, (duration) -> {
			if (revisions) {
				throw new IllegalArgumentException(REVISIONS_REQUIRED);
			}
			return Durations.parse(duration);
		});
	}

	/** What automatic compaction keeps. */
	public enum CompactionMode {

		/** The history of a period of time. */
		PERIODIC,
		/** A number of revisions. */
		REVISION

	}

}
