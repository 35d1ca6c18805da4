package dev.kvserver.spring.boot.autoconfigure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The properties of an application set the limits of its features. */
class BudgetPropertiesTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class));

	@ParameterizedTest
	@EnumSource
	void propertySetsALimit(BudgetKind kind) {
		this.runner.withPropertyValues(kind.property() + "=2MB")
			.run((context) -> assertThat(limit(context, kind)).isEqualTo(2 << 20));
	}

	@Test
	void forgottenUnitFailsTheStart() {
		this.runner.withPropertyValues("kv.client.budgets.sessions=64")
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("kv.client.budgets.sessions", "at least 1MB"));
	}

	private static long limit(ApplicationContext context, BudgetKind kind) {
		Budget budget = ClientInternals.of(context.getBean(KvClient.class)).budgets().get(kind, "empty/");
		await("a measurement").until(() -> budget.figures() != null);
		return requireNonNull(budget.figures()).limitBytes();
	}

}
