package dev.kvserver.client.internal.budget;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.kvserver.api.internal.SpaceFields;
import dev.kvserver.proto.spacepb.SpaceLimit;

import static org.assertj.core.api.Assertions.assertThat;

/** What servers rely on when they make a store smaller. */
class UsageTests {

	@ParameterizedTest
	@EnumSource
	void noBudgetActsInAnAmpleStore(BudgetKind kind) {
		long data = 10 << 20;
		long size = SpaceFields.AMPLE_FACTOR * data;
		Usage usage = new Usage(kind,
				List.of(SpaceLimit.newBuilder()
					.setCapacityBytes(size)
					.setUsedBytes(data + size / 8)
					.setRangeBytes(data)
					.setHoldsValues(true)
					.build()));

		assertThat(usage.fill()).isLessThan((kind.ranks() > 0) ? Budget.EVICTED_FROM : 1);
		assertThat(usage.refusing(WriteCost.ofNewKey(20_000), true)).isNull();
	}

}
