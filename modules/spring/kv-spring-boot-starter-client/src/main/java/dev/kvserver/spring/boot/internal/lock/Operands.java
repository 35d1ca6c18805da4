package dev.kvserver.spring.boot.internal.lock;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.TypedValue;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.util.ObjectUtils;

/**
 * Walks the values that an expression concatenates. SpEL turns any operand into text,
 * even {@code null}, and has no hook for that. The walk evaluates the operands on its
 * own, and has no influence on the expression's result.
 */
final class Operands {

	private final ExpressionState state;

	private final Consumer<@Nullable Object> action;

	private Operands(EvaluationContext context, Consumer<@Nullable Object> action) {
		this.state = new ExpressionState(context);
		this.action = action;
	}

	static void forEach(SpelNode expression, EvaluationContext context, Consumer<@Nullable Object> action) {
		new Operands(context, action).walk(expression);
	}

	private void walk(SpelNode node) {
		if (!concatenates(node)) {
			return;
		}
		switch (node) {
			case OpPlus _ -> children(node).forEach(this::walkOperand);
			case InlineList _ -> children(node).forEach(this::walk);
			case Ternary _ -> walk(node.getChild(isTrue(node.getChild(0)) ? 1 : 2));
			case Elvis _ -> walkElvis(node);
			case CompoundExpression _ -> walkChain(children(node));
			case Projection _ -> elements().forEach((element) -> walkElement(node.getChild(0), element));
			case MethodReference _ ->
				on(this.state.getScopeRootContextObject(), () -> children(node).forEach(this::walk));
			default -> {
				// What a condition or an index concatenates is not part of the result.
			}
		}
	}

	private void walkOperand(SpelNode operand) {
		walk(operand);
		if (!(operand instanceof OpPlus)) {
			this.action.accept(operand.getValue(this.state));
		}
	}

	private boolean isTrue(SpelNode condition) {
		return Boolean.TRUE.equals(
				this.state.convertValue(condition.getTypedValue(this.state), TypeDescriptor.valueOf(Boolean.class)));
	}

	private void walkElvis(SpelNode node) {
		walk(node.getChild(0));
		Object value = ObjectUtils.unwrapOptional(node.getChild(0).getValue(this.state));
		if (value == null || value.equals("")) {
			walk(node.getChild(1));
		}
	}

	/** Each step of {@code a.b.c} applies to the value of the previous one. */
	private void walkChain(List<SpelNode> steps) {
		walk(steps.getFirst());
		List<SpelNode> rest = steps.subList(1, steps.size());
		if (rest.stream().anyMatch(Operands::concatenates)) {
			on(steps.getFirst().getTypedValue(this.state), () -> walkChain(rest));
		}
	}

	private Iterable<?> elements() {
		Object source = ObjectUtils.unwrapOptional(this.state.getActiveContextObject().getValue());
		if (source instanceof Map<?, ?> map) {
			return map.entrySet();
		}
		if (source instanceof Iterable<?> elements) {
			return elements;
		}
		return ObjectUtils.isArray(source) ? Arrays.asList(ObjectUtils.toObjectArray(source)) : List.of();
	}

	private void walkElement(SpelNode projection, @Nullable Object element) {
		on(new TypedValue(element), () -> {
			this.state.enterScope();
			walk(projection);
			this.state.exitScope();
		});
	}

	private void on(TypedValue target, Runnable steps) {
		this.state.pushActiveContextObject(target);
		steps.run();
		this.state.popActiveContextObject();
	}

	private static boolean concatenates(SpelNode node) {
		return node instanceof OpPlus || children(node).stream().anyMatch(Operands::concatenates);
	}

	private static List<SpelNode> children(SpelNode node) {
		return IntStream.range(0, node.getChildCount()).mapToObj(node::getChild).toList();
	}

}
