package dev.kvserver.spring.config.internal;

import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Keeps imported values from becoming code in the application's own expressions. Spring
 * resolves placeholders first, so a value with a quote leaves the string in
 * <code>#{'${hosts}'.split(',')}</code>. The {@link ImportPolicy} cannot refuse it, since
 * the same value is harmless elsewhere. So an expression is checked just before it is
 * evaluated: letters of an imported value must be inside of strings. Single words, such
 * as 'true', are accepted unless they name a bean.
 */
final class ExpressionGuard implements BeanDefinitionRegistryPostProcessor {

	private static final Pattern WORD = Pattern.compile("\\s*+[\\p{L}\\d_]++\\s*+");

	private final Supplier<List<ImportedProperty>> untrusted;

	ExpressionGuard(Supplier<List<ImportedProperty>> untrusted) {
		this.untrusted = untrusted;
	}

	/** Called before conditions, which also evaluate expressions. */
	@Override
	public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
		if (registry instanceof ConfigurableListableBeanFactory beans) {
			BeanExpressionResolver resolver = beans.getBeanExpressionResolver();
			if (resolver != null) {
				beans.setBeanExpressionResolver((text, context) -> {
					check(text, context);
					return resolver.evaluate(text, context);
				});
			}
		}
	}

	private void check(@Nullable String text, BeanExpressionContext context) {
		if (text == null || !text.contains("#{")) {
			return;
		}
		BitSet letters = lettersOfCode(text);
		for (ImportedProperty property : this.untrusted.get()) {
			String value = property.text();
			if (overlaps(text, value, letters)
					&& (!WORD.matcher(value).matches() || context.containsObject(value.strip()))) {
				throw new KvConfigException(
						"The value of " + property.describe() + " would be code in an expression of the application, "
								+ "and it is not listed in 'kv.config.allow-expressions'.",
						KvConfigException.WAY_OUT, null);
			}
		}
	}

	/** Returns the positions of letters in expressions, except those in strings. */
	private static BitSet lettersOfCode(String text) {
		BitSet letters = new BitSet();
		int depth = 0;
		char quote = 0;
		for (int i = 0; i < text.length(); i++) {
			char next = text.charAt(i);
			if (depth == 0) {
				depth = text.startsWith("#{", i - 1) ? 1 : 0;
			}
			else if (quote != 0) {
				quote = (next == quote) ? 0 : quote;
			}
			else {
				switch (next) {
					case '\'', '"' -> quote = next;
					case '{' -> depth++;
					case '}' -> depth--;
					default -> letters.set(i, Character.isLetter(next));
				}
			}
		}
		return letters;
	}

	/** Whether the text has the value at one of the positions. */
	private static boolean overlaps(String text, String value, BitSet positions) {
		int position = positions.nextSetBit(0);
		while (position >= 0) {
			int start = text.indexOf(value, position - value.length() + 1);
			if (start <= position) {
				return start >= 0;
			}
			position = positions.nextSetBit(start);
		}
		return false;
	}

}
