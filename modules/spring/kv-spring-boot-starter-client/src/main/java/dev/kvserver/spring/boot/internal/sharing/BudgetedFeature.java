package dev.kvserver.spring.boot.internal.sharing;

import java.util.function.Predicate;

import dev.kvserver.client.internal.budget.BudgetKind;

/**
 * A feature that gets a share of the store from the {@link StoreDivision}.
 *
 * @param kind the feature
 * @param declared whether the application has it; asked when all singletons exist
 */
public record BudgetedFeature(BudgetKind kind, Predicate<DeclaredBeans> declared) {

}
