package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

import com.google.protobuf.ByteString;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Frequent;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Reactive;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Repeatable;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Unscheduled;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.CronTask;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Instances that do not all have the same jobs. */
class DifferentJobsTests extends JobInstances {

	@ParameterizedTest
	@ValueSource(strings = { "scheduling=false", "cron=-", "profile=web" })
	void jobRunsBehindALeaderThatHasItOff(String off) {
		Instance web = start("web", off.startsWith("profile") ? Unscheduled.class : Hourly.class, off);
		Instance worker = start("worker", Hourly.class).awaitLead();
		Instance spare = start("spare", Hourly.class);
		advance("1h", web, spare, worker);
		worker.awaitRuns("worker");
		advance("1h", web, spare);
		worker.context.close();
		spare.awaitRuns("worker", "spare");
		assertThat(web.leadership().leader("shop")).isEqualTo("web");
	}

	@ParameterizedTest
	@ValueSource(classes = { Frequent.class, Reactive.class })
	void otherKindsOfJobsRunBehindALeaderWithoutThem(Class<?> jobs) {
		start("web", Unscheduled.class);
		Instance worker = start("worker", jobs);
		await().until(() -> worker.runner().claim() != null);
		await().until(() -> {
			worker.scheduler.runDue();
			return this.work.runs.contains("worker");
		});
	}

	@Test
	void jobThatAConfigurerRemovesRunsInAnotherInstance(CapturedOutput output) {
		Instance web = startConfigured((registrar) -> registrar.setCronTasksList(List.of()));
		assertThat(output).contains("removed or replaced a task of the job 'jobs.run'");
		Instance worker = start("worker", Hourly.class).awaitLead();
		advance("1h", web, worker);
		worker.awaitRuns("worker");
	}

	@Test
	void jobThatAConfigurerWrapsCannotBePaused(CapturedOutput output) {
		Instance web = startConfigured((registrar) -> registrar.setCronTasksList(registrar.getCronTaskList()
			.stream()
			.map((task) -> new CronTask(() -> task.getRunnable().run(), task.getExpression()))
			.toList()));
		assertThat(output).contains("removed or replaced a task of the job 'jobs.run'");
		await().until(() -> web.jobs().list().isEmpty());
		assertThatIllegalArgumentException().isThrownBy(() -> web.jobs().pause("jobs.run"));
		advance("1h", web);
		assertThat(this.work.runs).containsExactly("web");
	}

	private Instance startConfigured(SchedulingConfigurer configurer) {
		Instance web = new Instance("web");
		web.context.registerBean("configurer", SchedulingConfigurer.class, () -> configurer);
		web.context.registerBean("jobs", Hourly.class, step("web"));
		web.context.refresh();
		await().until(() -> web.leadership().leadership("shop") != null);
		return web;
	}

	@Test
	void roleWithoutJobsWritesNoList() {
		Instance web = start("web", Unscheduled.class);
		await().until(() -> web.leadership().leadership("shop") != null);
		assertThat(this.client.getAll("leaders/")).hasSize(1);
	}

	@Test
	void candidateWithoutAListHasAllJobs() {
		KvElection old = KvElection.join(this.client, "shop", "old", (_) -> {
		});
		await().until(() -> old.leadership() != null);
		Instance worker = start("worker", Daily.class).awaitList();
		worker.runner().newAttempt().run();
		assertThat(worker.jobs().list().getFirst().runner()).isEqualTo("old");
		assertThat(this.work.runs).isEmpty();
		old.close();
		worker.awaitRuns("worker");
	}

	@Test
	void frequentJobRunsInALeaderThatMayOnlyUseItsElection(CapturedOutput output) {
		ManagedChannel channel = ManagedChannelBuilder.forTarget(this.server.endpoint()).usePlaintext().build();
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
		auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("candidate").build());
		auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
			.setName("candidate")
			.setPerm(Permission.newBuilder()
				.setPermType(Permission.Type.READWRITE)
				.setKey(ByteString.copyFromUtf8("leaders/shop/"))
				.setRangeEnd(ByteString.copyFromUtf8("leaders/shop0")))
			.build());
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("shop").setPassword("secret").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("shop").setRole("candidate").build());
		channel.shutdownNow();
		this.server.enableAuth();
		Instance blue = start("blue", Frequent.class, "kv.client.username=shop", "kv.client.password=secret");
		await().until(() -> output.getAll().contains("read and write the keys below 'leaders/%jobs/shop/'"));
		advance("10s", blue);
		assertThat(this.work.runs).hasSize(2);
	}

	@Test
	void turnIsFencedByTheKeyOfItsRunner() {
		start("web", Unscheduled.class);
		Instance worker = start("worker", Hourly.class).awaitLead();
		List<KvOwnership> seen = new CopyOnWriteArrayList<>();
		this.work.action = () -> seen.add(requireNonNull(worker.leadership().leadership("shop")));
		advance("1h", worker);
		assertThat(worker.leadership().leadership("shop")).isNull();
		KvEntry key = candidate("worker");
		assertThat(seen.getFirst().token()).isEqualTo(key.createRevision());
		assertThat(seen.getFirst().condition().getKey()).isEqualTo(key.key());
		assertThat(stored()).contains(" leader=" + key.createRevision() + " ");
	}

	@Test
	void runnerThatIsNotTheLeaderEndsItsTurnBeforeItLeaves() {
		start("web", Unscheduled.class);
		this.work.mayEnd = new CountDownLatch(1);
		Instance worker = start("worker", Repeatable.class);
		CompletableFuture<Void> running = worker.beginTurn();
		Instance spare = start("spare", Repeatable.class);
		LeadershipLifecycle lifecycle = worker.context.getBean(LeadershipLifecycle.class);
		CompletableFuture<Void> closing = CompletableFuture.runAsync(worker.context::close, Thread::startVirtualThread);
		await().until(() -> !lifecycle.isRunning());
		assertThat(spare.jobs().list().getFirst().runner()).isEqualTo("worker");
		this.work.mayEnd.countDown();
		CompletableFuture.allOf(running, closing).join();
		spare.awaitLead().awaitRuns("worker");
	}

	@Test
	void runnerThatIsNotTheLeaderIsInterruptedWhenItLosesItsKey() {
		start("web", Unscheduled.class);
		this.work.mayEnd = new CountDownLatch(1);
		Instance worker = start("worker", Daily.class);
		CompletableFuture<Void> running = worker.beginTurn();
		this.client.delete(candidate("worker").keyText());
		running.join();
		await().until(() -> stored().startsWith("outcome=unfinished"));
	}

	@Test
	void jobThatIsScheduledLaterIsNotTakenFromItsRunner() {
		Instance blue = new Instance("blue");
		blue.context.registerBean(Unscheduled.class, this.step("blue"));
		blue.context.registerBean("jobs", Hourly.class, () -> new Hourly(step("blue")),
				(definition) -> definition.setLazyInit(true));
		blue.context.refresh();
		await().until(() -> blue.leadership().leadership("shop") != null);
		Instance green = start("green", Hourly.class).awaitLead();
		long token = requireNonNull(green.runner().claim()).token();
		blue.context.getBean(Hourly.class);
		await().until(() -> this.client.getAll("leaders/%jobs/shop/%lists/").size() == 3);
		advance("1h", blue, green);
		green.awaitRuns("green");
		green.context.close();
		advance("1h", blue.awaitLead());
		blue.awaitRuns("green", "blue");
		assertThat(requireNonNull(blue.runner().claim()).token()).isGreaterThan(token);
	}

	@Test
	void turnIsCaughtUpAfterACandidateThatNeverLed() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		KvElection dead = KvElection.join(this.client, "shop", "dead", (_) -> {
		});
		await().until(() -> dead.candidates().size() == 2);
		Instance green = start("green", Hourly.class);
		blue.context.close();
		await().until(() -> "dead".equals(green.leadership().leader("shop")));
		advance("1h", green);
		advance("5s");
		dead.close();
		green.awaitRuns("green");
	}

	private KvEntry candidate(String identity) {
		return this.client.getAll("leaders/shop/")
			.stream()
			.filter((entry) -> entry.text().equals(identity))
			.findFirst()
			.orElseThrow();
	}

}
