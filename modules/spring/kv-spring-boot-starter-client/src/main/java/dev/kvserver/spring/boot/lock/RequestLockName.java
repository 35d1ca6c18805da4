package dev.kvserver.spring.boot.lock;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.util.Assert;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunctions;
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

	/**
	 * Returns the name of a request's lock, or {@code null} if it needs none.
	 * @throws TypeMismatchException if the request does not show which lock it needs
	 */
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
			Object value = id(text, this.types.get(i), request);
			if (value == null) {
				return null;
			}
			variable.appendReplacement(name, Matcher.quoteReplacement(value.toString()));
		}
		return variable.appendTail(name).toString();
	}

	/** Returns the id in a segment, or {@code null} for a fixed word such as "new". */
	private static @Nullable Object id(String segment, Class<?> type, HttpServletRequest request) {
		Object id = convert(segment, type);
		if (id != null) {
			return id;
		}
		List<String> variables = variablesOfHandler(request);
		if (variables.contains(segment)) {
			// The handler may convert the text to any id, or to several of them.
			throw new TypeMismatchException(segment, type, new IllegalArgumentException(
					"A KvRequestLock needs an id of its type to find the lock. If the handler accepts other values, "
							+ "declare the type String, or exclude its path and use @KvLocked"));
		}
		return variables.stream()
			.filter((variable) -> segment.startsWith(variable)
					&& !Character.isLetterOrDigit(segment.codePointAt(variable.length())))
			.sorted(Comparator.comparingInt(String::length).reversed())
			.flatMap((variable) -> Stream.ofNullable(convert(variable, type)))
			.findFirst()
			.orElse(null);
	}

	private static List<String> variablesOfHandler(HttpServletRequest request) {
		boolean functional = request
			.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE) instanceof HandlerFunction;
		Object found = request.getAttribute(functional ? RouterFunctions.URI_TEMPLATE_VARIABLES_ATTRIBUTE
				: HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE);
		return (found instanceof Map<?, ?> variables) ? variables.values().stream().map(String::valueOf).toList()
				: List.of();
	}

	private static @Nullable Object convert(String text, Class<?> type) {
		try {
			return CONVERSIONS.convert(text, type);
		}
		catch (ConversionException ex) {
			return null;
		}
	}

}
