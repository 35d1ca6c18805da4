package dev.kvserver.spring.boot.internal.settings;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.api.internal.Text;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Completes the refusal of a property that {@linkplain Treatment#NAMES_DATA names stored
 * data}. Correcting the value changes the name, so the application would start without
 * the data that it has stored under the refused text.
 */
final class StoredText {

	private StoredText() {
	}

	/**
	 * Returns the sentences to append to a remedy, or an empty string if the property
	 * names no data.
	 * @param text the text that Spring makes of the refused value
	 */
	static String howToKeep(ConfigurationPropertyName name, String text) {
		if (!DeclaredSettings.has(name, Treatment.NAMES_DATA)) {
			return "";
		}
		String warning = " If data was already stored with this setting, another text would not find it. ";
		if (DeclaredSettings.has(name, Treatment.KEY_PREFIX) && !text.isBlank()
				&& !text.equals(SavedText.withoutMark(text).strip())) {
			return warning + "The text " + Text.quote(text) + " cannot be kept, since it begins or ends with "
					+ "whitespace, so copy that data to the new name first.";
		}
		return warning + "To keep that data, replace the property's value or variable with this line of YAML: " + name
				+ ": '" + text.replace("'", "''").replace("${", "\\${") + "'";
	}

}
