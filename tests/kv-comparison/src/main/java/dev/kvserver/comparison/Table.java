package dev.kvserver.comparison;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A Markdown table. Rows and columns are in the order of their first cell. */
final class Table {

	private final Set<String> columns = new LinkedHashSet<>();

	private final Map<String, Map<String, String>> rows = new LinkedHashMap<>();

	void put(String row, String column, String cell) {
		this.columns.add(column);
		this.rows.computeIfAbsent(row, (any) -> new HashMap<>()).put(column, cell);
	}

	static String count(long count) {
		return String.format(Locale.ROOT, "%,d", count);
	}

	/** Formats a time with three digits. */
	static String time(long nanos) {
		String[] units = { "ns", "µs", "ms", "s" };
		int unit = Math.min(3, (Long.toString(nanos).length() - 1) / 3);
		return BigDecimal.valueOf(nanos, 3 * unit).round(new MathContext(3)).toPlainString() + " " + units[unit];
	}

	@Override
	public String toString() {
		if (this.rows.isEmpty()) {
			return "";
		}
		StringBuilder text = new StringBuilder("| | " + String.join(" | ", this.columns) + " |\n");
		text.append("|---".repeat(this.columns.size() + 1)).append("|\n");
		this.rows.forEach((row, cells) -> {
			text.append("| ").append(row);
			this.columns.forEach((column) -> text.append(" | ").append(cells.getOrDefault(column, "-")));
			text.append(" |\n");
		});
		return text.toString();
	}

}
