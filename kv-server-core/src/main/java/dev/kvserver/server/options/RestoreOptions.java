package dev.kvserver.server.options;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot from which the data is created at the first start.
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

	/** A snapshot or database file of etcd. */
	public Path from() {
		return this.values.from;
	}

	/**
	 * How much the revision is increased, so that it is above all revisions that clients
	 * have seen. The earlier history is compacted then. 0 to keep the revision.
	 */
	public long bumpRevision() {
		return this.values.bumpRevision;
	}

	/**
	 * Set by the server if it has fetched the file from its backups: the name of that
	 * backup. Only a file with such a name can be restored into memory. Default
	 * {@code null}.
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
