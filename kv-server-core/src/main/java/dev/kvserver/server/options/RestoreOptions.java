package dev.kvserver.server.options;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot from which the data is created at the first startup.
 */
public final class RestoreOptions extends KvOptions<RestoreOptions.Builder> {

	private RestoreOptions(Builder builder) {
		super(builder);
		Checks.notNegative(bumpRevision(), "bumpRevision");
	}

	/** Returns a builder with the defaults, for the given {@link #from()}. */
	public static Builder builder(Path from) {
		return new Builder(from);
	}

	/** Returns the options that restore a file without changing the revision. */
	public static RestoreOptions of(Path file) {
		return builder(file).build();
	}

	/** An etcd snapshot or database file. */
	public Path from() {
		return this.values.from;
	}

	/**
	 * How much the revision is increased, so that it is above all revisions that clients
	 * have seen. Increasing the revision also compacts the earlier history. 0 keeps the
	 * revision.
	 */
	public long bumpRevision() {
		return this.values.bumpRevision;
	}

	/**
	 * The name of the backup that the file comes from. The server sets it when it fetches
	 * the file from the backup location. A file can be restored into memory only if this
	 * name is set. Default {@code null}.
	 */
	public @Nullable String backup() {
		return this.values.backup;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("from", from(), "bumpRevision", bumpRevision(), "backup", backup());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private final Path from;

		private long bumpRevision;

		private @Nullable String backup;

		private Builder(Path from) {
			this.from = from;
		}

		/** Sets {@link RestoreOptions#bumpRevision()}. */
		public Builder bumpRevision(long value) {
			this.bumpRevision = value;
			return this;
		}

		/** Sets {@link RestoreOptions#backup()}. */
		public Builder backup(@Nullable String value) {
			this.backup = value;
			return this;
		}

		@Override
		public RestoreOptions build() {
			return new RestoreOptions(this);
		}

	}

}
