package com.example.recipes;

import java.time.Duration;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.DelayParameters;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import org.springframework.stereotype.Component;

@Component
class ApiLimit {

	private static final BucketConfiguration DAILY = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(10_000).refillIntervally(10_000, Duration.ofDays(1)))
		.build();

	private final Bucket bucket;

	ApiLimit(ProxyManager<String> buckets) {
		this.bucket = buckets.builder()
			.withOptimization(Optimizations.delaying(new DelayParameters(50, Duration.ofSeconds(10))))
			.build("api", () -> DAILY);
	}

	boolean admit() {
		return this.bucket.tryConsume(1);
	}

}
