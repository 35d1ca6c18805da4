package dev.kvserver.spring.boot.internal.settings;

import org.jspecify.annotations.Nullable;

/** What a {@link Setting} can declare about a property. */
public enum Treatment {

	/** The general rules for values apply, and the value may be shown. */
	ORDINARY,

	/**
	 * Messages and the Actuator do not show the value, since it may contain a secret. In
	 * a section, this also covers misspelled names.
	 */
	MASKED,

	/** The value is never shown, and it may contain quotes or {@code #}. */
	SECRET,

	/** A secret that keeps its spaces, and only loses the line ends that follow it. */
	PASSWORD(SECRET),

	/** A password that this setting assigns, so that a mistake would let anybody in. */
	USER_PASSWORD(PASSWORD),

	/** A secret that can be the content of any file, even if that is not UTF-8. */
	BINARY_SECRET(SECRET),

	/** Encrypted values depend on the property, so it is never read from the store. */
	ENCRYPTION,

	/**
	 * With another text, stored data is no longer found. A refusal therefore says how to
	 * keep the text.
	 */
	NAMES_DATA,

	/** A name that must be exact, even in the parts that come from placeholders. */
	EXACT_NAME(NAMES_DATA),

	/** An exact name that becomes a part of keys. Whitespace around it is refused. */
	KEY_PREFIX(EXACT_NAME),

	/** The code that reads the property gets each character of the value. */
	VERBATIM,

	/** The value may contain quotes or {@code #}. */
	FREE_TEXT,

	/** A whole number or a boolean needs no quotes in YAML. */
	ACCEPTS_NUMBERS,

	/** An empty value has a meaning or is refused, instead of being unset. */
	KEEPS_EMPTY,

	/** A number without a unit has a documented meaning, such as hours or days. */
	DEFAULT_UNIT,

	/**
	 * The import of configuration needs the value, before the files of profiles are read.
	 */
	NEEDED_FOR_IMPORT,

	/** The import needs the value if the server is a member of a cluster. */
	NEEDED_FOR_IMPORT_IN_CLUSTER,

	/**
	 * The value identifies a deployed instance, or is one of its logins. In a test, the
	 * property is unset if its placeholder has no value.
	 */
	DEPLOYMENT_ONLY;

	private final @Nullable Treatment general;

	Treatment() {
		this.general = null;
	}

	Treatment(Treatment general) {
		this.general = general;
	}

	/** Whether this is the other treatment, or a special case of it. */
	boolean implies(Treatment other) {
		return this == other || (this.general != null && this.general.implies(other));
	}

}
