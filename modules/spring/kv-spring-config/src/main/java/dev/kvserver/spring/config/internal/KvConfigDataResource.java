package dev.kvserver.spring.config.internal;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.config.ConfigDataResource;

/**
 * The sources of one location, which are read at the same revision.
 */
final class KvConfigDataResource extends ConfigDataResource {

	private final List<ConfigSource> sources;

	private final DocumentActivation activation;

	private final boolean optional;

	/**
	 * Creates a resource.
	 * @param sources the sources, in ascending order of precedence; none if imports are
	 * disabled
	 * @param activation decides which documents apply
	 * @param optional whether the application may start without this resource
	 */
	KvConfigDataResource(List<ConfigSource> sources, DocumentActivation activation, boolean optional) {
		this.sources = sources;
		this.activation = activation;
		this.optional = optional;
	}

	List<ConfigSource> sources() {
		return this.sources;
	}

	DocumentActivation activation() {
		return this.activation;
	}

	boolean isRequired() {
		return !this.optional;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof KvConfigDataResource resource && resource.sources.equals(this.sources)
				&& resource.activation.equals(this.activation);
	}

	@Override
	public int hashCode() {
		return this.sources.hashCode();
	}

	@Override
	public String toString() {
		return "KV keys " + this.sources.stream().map((source) -> "'" + source.prefix() + "'").toList();
	}

}
