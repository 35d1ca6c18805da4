package dev.kvserver.etcd.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Hides passwords in the arguments and variables that are logged. It matches on their
 * text, so it also covers settings that are misspelled or misplaced. The URL of a
 * database is hidden as a whole, since it can contain a password in many forms.
 */
final class LoggedSettings {

	private static final String HIDDEN = "******";

	private static final String NAME = "(pass|database.?ur[il])[\\w-]*";

	private static final Pattern VALUE = Pattern.compile("(?is)(" + NAME + "=).+");

	private static final Pattern FLAG = Pattern.compile("(?i)-[\\w-]*" + NAME);

	private LoggedSettings() {
	}

	/** Hides the value in {@code name=value}. */
	static String hide(String setting) {
		return VALUE.matcher(setting).replaceFirst("$1" + HIDDEN);
	}

	/** Also hides a value that follows its flag as another argument. */
	static List<String> hide(List<String> arguments) {
		List<String> shown = new ArrayList<>();
		String previous = "";
		for (String argument : arguments) {
			shown.add(FLAG.matcher(previous).matches() ? HIDDEN : hide(argument));
			previous = argument;
		}
		return shown;
	}

}
