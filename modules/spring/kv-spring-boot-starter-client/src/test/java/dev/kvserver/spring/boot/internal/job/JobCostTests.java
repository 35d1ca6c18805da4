package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Counts the requests for jobs that fall due at once in several instances. */
@Tag("integration")
class JobCostTests extends JobInstances {

	private static final int JOBS = 30;

	/** The requests for single jobs, without those for the lists. */
	private final List<TxnRequest> requests = new CopyOnWriteArrayList<>();

	@Test
	void turnCostsTwoWritesAndAFurtherInstanceCostsNothingForEachJob() {
		Instance runner = startCounted("runner");
		runTurns(1, runner);
		this.requests.clear();
		Instance[] all = { startCounted("blue"), startCounted("green"), runner };
		await().until(() -> this.client.getAll("leaders/%jobs/shop/%lists/").size() == all.length);
		runTurns(2, all);
		assertThat(this.requests).hasSize(2 * JOBS).allMatch((request) -> request.getSuccess(0).hasRequestPut());
	}

	private void runTurns(int round, Instance... instances) {
		await().until(() -> this.client.getAll("leaders/%jobs/shop/job").size() == JOBS);
		advance("1h", instances);
		await().until(() -> {
			advance("0s", instances);
			return this.work.runs.size() == round * JOBS;
		});
	}

	private Instance startCounted(String name) {
		ProxyFactory store = new ProxyFactory(KvStore.class, (MethodInterceptor) (call) -> {
			if (call.getMethod().getName().equals("txn") && call.getArguments()[0] instanceof TxnRequest request
					&& request.getSuccessCount() > 0 && request.getSuccess(0).toString().contains("%jobs/shop/job")) {
				this.requests.add(request);
			}
			return call.proceed();
		});
		store.setTarget(this.server.server().store());
		Instance instance = new Instance(name, "kv.client.endpoints=");
		instance.context.registerBean(KvStore.class, () -> (KvStore) store.getProxy());
		IntStream.range(0, JOBS).forEach((job) -> instance.context.registerBean("job" + job, Hourly.class, step(name)));
		instance.context.refresh();
		return instance;
	}

}
