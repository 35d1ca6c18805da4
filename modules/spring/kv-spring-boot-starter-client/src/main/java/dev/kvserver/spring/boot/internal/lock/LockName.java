package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.ParseException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/** The expression for the name of a method's lock. Thread-safe. */
public final class LockName {

	private static final ParameterNameDiscoverer PARAMETERS = new DefaultParameterNameDiscoverer();

	private static final Set<String> ROOT_PROPERTIES = Set.of("method", "methodName", "target", "targetClass", "args");

	private final Method method;

	private final SpelExpression expression;

	/** Throws an {@link IllegalArgumentException} if the expression is invalid. */
	LockName(String text, Method method) {
		this.method = method;
		this.expression = parse(text);
		List<String> variables = new ArrayList<>(List.of("#root", "#this"));
		@Nullable String[] names = PARAMETERS.getParameterNames(method);
		for (int i = 0; i < method.getParameterCount(); i++) {
			variables.addAll(List.of("#p" + i, "#a" + i));
			if (names != null) {
				variables.add("#" + names[i]);
			}
		}
		check(this.expression.getAST(), variables, true);
	}

	private static SpelExpression parse(String text) {
		try {
			return new SpelExpressionParser().parseRaw(text);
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

	/** Returns the name for a call, not empty. */
	String evaluate(MethodInvocation call, BeanFactory beans) {
		Object target = requireNonNull(call.getThis());
		Root root = new Root(this.method, this.method.getName(), target, AopProxyUtils.ultimateTargetClass(target),
				call.getArguments());
		MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(root, this.method, call.getArguments(),
				PARAMETERS);
		context.setBeanResolver(new BeanFactoryResolver(beans));
		String name = this.expression.getValue(context, String.class);
		Assert.hasLength(name, () -> "The name of the lock of " + ClassUtils.getQualifiedMethodName(this.method)
				+ " is null or empty: " + this.expression.getExpressionString());
		return name;
	}

	/**
	 * The root object of the expression, which is modelled on that of Spring's caches.
	 */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	public record Root(Method method, String methodName, Object target, Class<?> targetClass, @Nullable Object[] args) {
	}

}
