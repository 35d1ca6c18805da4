package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.BaseStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.Operation;
import org.springframework.expression.OperatorOverloader;
import org.springframework.expression.ParseException;
import org.springframework.expression.TypeConverter;
import org.springframework.expression.spel.SpelCompilerMode;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.SpelParserConfiguration;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

import static java.util.Objects.requireNonNull;

/** The expression for the names of a method's locks. Thread-safe. */
public final class LockName {

	private static final ParameterNameDiscoverer PARAMETERS = new DefaultParameterNameDiscoverer();

	private static final Set<String> ROOT_PROPERTIES = Set.of("method", "methodName", "target", "targetClass", "args");

	/** Each lock that is held for a while has a watch. */
	private static final int MAX_NAMES = 1_000;

	/** The variable with the {@link OperandCheck}. No parameter can have this name. */
	private static final String CHECK = "transient";

	private final Method method;

	private final String source;

	private final SpelExpression expression;

	private final Entities entities;

	private final List<Beginning> beginnings;

	/** Whether the expression is a list or a projection. */
	private final boolean listsNames;

	/** Throws an {@link IllegalArgumentException} if the expression is invalid. */
	LockName(String text, Method method, Entities entities) {
		this.method = method;
		this.source = text;
		this.entities = entities;
		List<String> variables = new ArrayList<>(List.of("#root", "#this"));
		@Nullable String[] names = PARAMETERS.getParameterNames(method);
		for (int i = 0; i < method.getParameterCount(); i++) {
			variables.addAll(List.of("#p" + i, "#a" + i));
			if (names != null) {
				variables.add("#" + names[i]);
			}
		}
		SpelNode tree = parse(text).getAST();
		check(tree, variables, true);
		this.expression = parse(withChecks(text, tree));
		this.beginnings = beginnings(tree).toList();
		this.listsNames = tree instanceof InlineList || (tree instanceof CompoundExpression
				&& tree.getChild(tree.getChildCount() - 1) instanceof Projection);
	}

	private static Stream<Beginning> beginnings(SpelNode node) {
		return switch (node) {
			case StringLiteral text ->
				Stream.of(new Beginning(String.valueOf(text.getLiteralValue().getValue()), true));
			case OpPlus _ -> beginnings(node.getChild(0)).map((left) -> left.followedBy(node.getChild(1)));
			case CompoundExpression _ when node.getChild(node.getChildCount() - 1) instanceof Projection each ->
				beginnings(each.getChild(0));
			case InlineList _ ->
				IntStream.range(0, node.getChildCount()).mapToObj(node::getChild).flatMap(LockName::beginnings);
			default -> Stream.of(new Beginning("", false));
		};
	}

	/**
	 * Whether a method with this name is meant to hold the other lock, too. That is so if
	 * the expressions are the same, or if this one lists a name that begins like the
	 * other. Two single names that begin alike usually differ, as those of two accounts.
	 */
	boolean mayInclude(LockName other) {
		return this.source.equals(other.source) || (this.listsNames && this.beginnings.stream()
			.anyMatch((own) -> other.beginnings.stream().anyMatch((its) -> own.admits(its) || its.admits(own))));
	}

	/**
	 * SpEL's default limit of operations would end a projection before it has yielded
	 * {@link #MAX_NAMES}, since it also counts the checks.
	 */
	@SuppressWarnings("deprecation") // the builder needs Spring Framework 7.0.10
	private static SpelExpression parse(String text) {
		SpelParserConfiguration configuration = new SpelParserConfiguration(SpelCompilerMode.OFF, null, false, false, 0,
				SpelParserConfiguration.DEFAULT_MAX_EXPRESSION_LENGTH, Integer.MAX_VALUE);
		try {
			return new SpelExpressionParser(configuration).parseRaw(text);
		}
		catch (ParseException | IllegalArgumentException | IllegalStateException ex) {
			throw new IllegalArgumentException("the name of its lock is not a valid expression: " + text, ex);
		}
	}

	/**
	 * Rejects unknown names. SpEL would replace a misspelled argument with {@code null},
	 * so that all calls would silently share one lock.
	 */
	private static void check(SpelNode node, List<String> variables, boolean onRoot) {
		String text = node.toStringAST();
		Assert.isTrue(!(node instanceof VariableReference) || variables.contains(text), () -> "it has no argument "
				+ text + ". Correct the name, compile with '-parameters', or use a position such as #p0");
		Assert.isTrue(!(node instanceof PropertyOrFieldReference) || !onRoot || ROOT_PROPERTIES.contains(text),
				() -> "the name of its lock is an expression, in which " + text + " is unknown. Write '" + text
						+ "' with the quotes for a constant, or #" + text + " for an argument");
		for (int i = 0; i < node.getChildCount(); i++) {
			boolean nested = (node instanceof CompoundExpression && i > 0) || node instanceof InlineMap;
			check(node.getChild(i), variables, onRoot && !nested);
		}
	}

	/**
	 * Lets the expression check its operands while it runs. Evaluating them separately
	 * would use up an argument that can only be read once, and leave no name to lock.
	 * <p>
	 * SpEL turns any operand of a concatenation into text, even {@code null}, and has no
	 * hook for that. It has one for a multiplication by an unknown object, which binds
	 * tighter. So {@code a + b} becomes {@code a * check + check * b}.
	 */
	private static String withChecks(String text, SpelNode tree) {
		StringBuilder checked = new StringBuilder(text);
		additions(tree).sorted(Comparator.reverseOrder())
			.forEach((at) -> checked.replace(at, at + 1, " * #" + CHECK + " + #" + CHECK + " * "));
		return checked.toString();
	}

	/** Returns the positions of the plus signs that have two operands. */
	private static Stream<Integer> additions(SpelNode node) {
		Stream<Integer> below = IntStream.range(0, node.getChildCount())
			.mapToObj(node::getChild)
			.flatMap(LockName::additions);
		return (node instanceof OpPlus && node.getChildCount() == 2)
				? Stream.concat(Stream.of(node.getStartPosition()), below) : below;
	}

	/** Returns the names for a call, sorted, so that no two calls wait for each other. */
	SortedSet<String> evaluate(MethodInvocation call, BeanFactory beans) {
		Object target = requireNonNull(call.getThis());
		Root root = new Root(this.method, this.method.getName(), target, AopProxyUtils.ultimateTargetClass(target),
				call.getArguments());
		MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(root, this.method, call.getArguments(),
				PARAMETERS);
		context.setBeanResolver(new BeanFactoryResolver(beans));
		OperandCheck check = new OperandCheck();
		context.setVariable(CHECK, check);
		context.setOperatorOverloader(check);
		Object result = this.expression.getValue(context);
		Collection<?> values = (result instanceof Collection<?> all) ? all : ObjectUtils.isArray(result)
				? Arrays.asList(ObjectUtils.toObjectArray(result)) : Collections.singleton(result);
		SortedSet<String> names = new TreeSet<>();
		for (Object value : values) {
			if (value != null) {
				checkPart(value);
			}
			String name = (value != null) ? text(value, context.getTypeConverter()) : "";
			Assert.hasLength(name, () -> problem("is null or empty"));
			names.add(name);
			Assert.isTrue(names.size() <= MAX_NAMES, () -> problem("yields more than " + MAX_NAMES
					+ " names. Split the work into several calls, or use one lock for all of it"));
		}
		return names;
	}

	private static String text(Object value, TypeConverter converter) {
		TypeDescriptor type = TypeDescriptor.forObject(value);
		TypeDescriptor text = TypeDescriptor.valueOf(String.class);
		return String.valueOf(converter.canConvert(type, text) ? converter.convertValue(value, type, text) : value);
	}

	private void checkPart(@Nullable Object part) {
		Object value = ObjectUtils.unwrapOptional(part);
		if (value == null) {
			throw new IllegalArgumentException(problem("has a part that is null"));
		}
		if (BeanUtils.isSimpleValueType(value.getClass())) {
			return;
		}
		Assert.isTrue(!(value instanceof Iterable<?> || value instanceof Map<?, ?> || ObjectUtils.isArray(value)),
				() -> problem("has a collection as a part. To lock each element, "
						+ "use a projection such as #items.!['stock/' + #this]"));
		Assert.isTrue(!(value instanceof Iterator<?> || value instanceof BaseStream<?, ?>),
				() -> problem("has a stream or an iterator as a part. Pass a collection instead"));
		Method toString = ClassUtils.getMethod(value.getClass(), "toString");
		Assert.isTrue(toString.getDeclaringClass() != Object.class && !this.entities.isEntity(value),
				() -> problem("has a part of the type " + value.getClass().getName()
						+ ", whose text can differ between calls and instances. Use its id"));
		// The generated toString() of a record is final, and prints all components.
		if (value instanceof Record && Modifier.isFinal(toString.getModifiers())) {
			DirectFieldAccessor fields = new DirectFieldAccessor(value);
			Stream.of(value.getClass().getRecordComponents())
				.map((component) -> ObjectUtils.unwrapOptional(fields.getPropertyValue(component.getName())))
				.filter(Objects::nonNull)
				.forEach(this::checkPart);
		}
	}

	private String problem(String problem) {
		return "The name of the lock of " + ClassUtils.getQualifiedMethodName(this.method) + ", " + this.source + ", "
				+ problem;
	}

	/**
	 * The text of a name up to the end of its first constant part. It is empty if the
	 * name has no such part.
	 *
	 * @param whole whether the name consists of that text
	 */
	private record Beginning(String text, boolean whole) {

		/** Stands for the values before the first constant part, such as a tenant. */
		private static final String VALUES = "\0";

		Beginning followedBy(SpelNode operand) {
			return (this.text.isEmpty() && operand instanceof StringLiteral constant)
					? new Beginning(VALUES + constant.getLiteralValue().getValue(), false)
					: new Beginning(this.text, false);
		}

		boolean admits(Beginning other) {
			return this.whole ? this.text.equals(other.text) : other.text.startsWith(this.text);
		}

	}

	/** Multiplied by a value, it checks that value and yields it. */
	private final class OperandCheck implements OperatorOverloader {

		@Override
		public boolean overridesOperation(Operation operation, @Nullable Object left, @Nullable Object right) {
			return left instanceof OperandCheck || right instanceof OperandCheck;
		}

		@Override
		public Object operate(Operation operation, @Nullable Object left, @Nullable Object right) {
			Object operand = (left instanceof OperandCheck) ? right : left;
			checkPart(operand);
			return requireNonNull(operand);
		}

	}

	/**
	 * The root object of the expression, which is modelled on that of Spring's caches.
	 */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	public record Root(Method method, String methodName, Object target, Class<?> targetClass, @Nullable Object[] args) {
	}

}
