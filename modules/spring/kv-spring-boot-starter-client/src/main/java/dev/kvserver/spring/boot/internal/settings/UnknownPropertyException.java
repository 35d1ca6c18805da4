package dev.kvserver.spring.boot.internal.settings;

import java.util.List;
import java.util.stream.Collectors;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.origin.Origin;

/**
 * Thrown for unknown properties. The message does not contain their values, which may be
 * secret.
 */
public final class UnknownPropertyException extends InvalidPropertiesException {

	private static final long serialVersionUID = 1L;

	UnknownPropertyException(List<Unknown> unknown) {
		super(unknown.stream().map(Unknown::toString).collect(Collectors.joining(". ", "", ".")),
				"Correct the name, or remove the property, which would have no effect.");
	}

	/**
	 * An unknown property.
	 *
	 * @param name the name
	 * @param nearest the property with the most similar name
	 * @param origin where it was set, {@code null} if unknown
	 */
	record Unknown(String name, String nearest, @Nullable Origin origin) {

		@Override
		public String toString() {
			String remedy = this.name.contains(".etcd")
					? "an application does not read etcd's flags and variables: set the corresponding properties, "
							+ "or run the command 'etcd' of the module kv-etcd"
					: "the nearest is '" + this.nearest + "'";
			return "There is no property '" + this.name + "'" + ((this.origin != null) ? " (" + this.origin + ")" : "")
					+ "; " + remedy;
		}

	}

}
