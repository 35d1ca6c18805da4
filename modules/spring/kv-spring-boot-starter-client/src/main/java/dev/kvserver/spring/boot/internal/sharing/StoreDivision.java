package dev.kvserver.spring.boot.internal.sharing;

import java.util.Set;
import java.util.stream.Collectors;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.BudgetKind;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Tells the client which features divide the store. The beans decide that once, so that
 * the first use of one feature cannot shrink the limit of another.
 */
public final class StoreDivision implements SmartInitializingSingleton {

	private final ConfigurableListableBeanFactory factory;

	public StoreDivision(ConfigurableListableBeanFactory factory) {
		this.factory = factory;
	}

	@Override
	public void afterSingletonsInstantiated() {
		DeclaredBeans beans = new DeclaredBeans(this.factory);
		Set<BudgetKind> features = this.factory.getBeanProvider(BudgetedFeature.class)
			.stream()
			.filter((feature) -> feature.declared().test(beans))
			.map(BudgetedFeature::kind)
			.collect(Collectors.toSet());
		if (!features.isEmpty()) {
			this.factory.getBeanProvider(KvClient.class)
				.ifUnique((client) -> ClientInternals.of(client).budgets().declare(features));
		}
	}

}
