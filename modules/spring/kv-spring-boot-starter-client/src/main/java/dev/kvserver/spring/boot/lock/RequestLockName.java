package dev.kvserver.spring.boot.lock;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.util.Assert;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.util.ServletRequestPathUtils;
import org.springframework.web.util.UriTemplate;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

import static java.util.Objects.requireNonNull;

/** Derives the name of a {@link KvRequestLock} from a request's path. Immutable. */
final class RequestLockName {

	private static final Pattern VARIABLE = Pattern.compile("\\{([^}]*)}");

	private static final ConversionService CONVERSIONS = ApplicationConversionService.getSharedInstance();

	private final PathPattern pattern;

	private final String template;

	private final List<Class<?>> types;

	RequestLockName(String pattern, String template, Class<?>[] types) {
		Assert.hasLength(pattern, "'pattern' must not be empty");
		Assert.hasLength(template, "'name' must not be empty");
		// The application's own patterns may ignore the case.
		PathPatternParser parser = new PathPatternParser();
		parser.setCaseSensitive(false);
		this.pattern = parser.parse(parser.initFullPathPattern(pattern));
		this.template = template;
		this.types = List.of(types);
		List<String> captured = new UriTemplate(pattern).getVariableNames();
		List<String> variables = VARIABLE.matcher(template).results().map((each) -> each.group(1)).toList();
		for (String variable : variables) {
			Assert.isTrue(captured.contains(variable),
					() -> "The pattern " + pattern + " has no variable {" + variable + "} for the name " + template);
		}
		Assert.isTrue(variables.size() == types.length, () -> "The name " + template
				+ " needs one type, such as Long.class, for each of its variables " + variables);
		for (Class<?> type : types) {
			Assert.isTrue(BeanUtils.isSimpleValueType(type) && CONVERSIONS.canConvert(String.class, type),
					() -> type.getName() + " is not a simple value. Pass the type of the id, such as Long.class");
		}
	}

	/** Returns the name of a request's lock, or {@code null} if it needs none. */
	@Nullable String of(HttpServletRequest request) {
		PathPattern.PathMatchInfo match = this.pattern
			.matchAndExtract(ServletRequestPathUtils.parse(request).pathWithinApplication());
		if (match == null) {
			return null;
		}
		StringBuilder name = new StringBuilder();
		Matcher variable = VARIABLE.matcher(this.template);
		for (int i = 0; variable.find(); i++) {
			String text = requireNonNull(match.getUriVariables().get(variable.group(1)));
			Object value = convert(text, this.types.get(i));
			if (value == null && !isVariableOfHandler(text, request)) {
				return null;
			}
			variable.appendReplacement(name, Matcher.quoteReplacement((value != null) ? value.toString() : text));
		}
		return variable.appendTail(name).toString();
	}

	private static @Nullable Object convert(String text, Class<?> type) {
		try {
			return CONVERSIONS.convert(text, type);
		}
		catch (ConversionException ex) {
			return null;
		}
	}

	/** The handler may accept a value that the type does not, and must then be locked. */
	private static boolean isVariableOfHandler(String text, HttpServletRequest request) {
		return request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables
				&& variables.containsValue(text);
	}

}
