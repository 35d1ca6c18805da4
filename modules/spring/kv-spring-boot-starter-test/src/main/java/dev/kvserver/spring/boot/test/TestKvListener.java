package dev.kvserver.spring.boot.test;

import dev.kvserver.spring.boot.internal.config.ConfigImport;
import dev.kvserver.spring.boot.internal.listener.KvListenerLifecycle;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Empties the server or the cluster and puts fixtures into it before a test method, and
 * registers the thread that runs the method. Members that a test has stopped or isolated
 * are restored when the test ends, since a cached context keeps running during other
 * tests.
 */
final class TestKvListener extends AbstractTestExecutionListener {

	/** Before dependencies are injected and other listeners prepare their data. */
	static final int ORDER = 1_900;

	@Override
	public int getOrder() {
		return ORDER;
	}

	@Override
	public void beforeTestClass(TestContext context) {
		if (reset(context) == Reset.BEFORE_CLASS) {
			kv(context).ifAvailable(TestKv::requireStoreInMemory);
			cluster(context).ifAvailable(KvTestCluster::clear);
			kv(context).ifAvailable(TestKv::clear);
			awaitReady(context);
		}
	}

	@Override
	public void beforeTestMethod(TestContext context) {
		Reset reset = reset(context);
		if (reset == null) {
			return;
		}
		if (reset == Reset.BEFORE_EACH && !hasNamespaces(context)) {
			kv(context).ifAvailable(TestKv::requireStoreInMemory);
		}
		awaitListeners(context.getApplicationContext());
		kv(context)
			.ifAvailable((kv) -> kv.begin(reset == Reset.BEFORE_EACH, context.getTestClass(), context.getTestMethod()));
		cluster(context).ifAvailable((reset == Reset.BEFORE_EACH) ? KvTestCluster::clear : KvTestCluster::resume);
		cluster(context)
			.ifAvailable((cluster) -> DataFiles.load(context.getTestClass(), context.getTestMethod(), cluster::putAll));
		awaitReady(context);
	}

	@Override
	public void afterTestMethod(TestContext context) {
		if (reset(context) != null) {
			kv(context).ifAvailable(TestKv::end);
		}
		resumeMembers(context);
	}

	@Override
	public void afterTestClass(TestContext context) {
		resumeMembers(context);
	}

	private static boolean hasNamespaces(TestContext context) {
		return TestKvProperties.namespace(context.getApplicationContext().getEnvironment()) == Namespace.PER_TEST;
	}

	private static void resumeMembers(TestContext context) {
		if (reset(context) != null && context.hasApplicationContext()) {
			cluster(context).ifAvailable(KvTestCluster::resume);
		}
	}

	/**
	 * Waits until the application's listeners receive events, so that they do not miss
	 * changes of the test. Rejected watches are ignored, since they have already been
	 * logged.
	 */
	private static void awaitListeners(ApplicationContext context) {
		if (context.getEnvironment().getProperty(TestKvProperties.REPLACE, Replace.class) != Replace.ANY) {
			return;
		}
		for (ApplicationContext each = context; each != null; each = each.getParent()) {
			each.getBeanProvider(KvListenerLifecycle.class)
				.stream()
				.flatMap((lifecycle) -> lifecycle.watches().stream())
				.forEach((watch) -> TestKv.await(watch.started().exceptionally((rejected) -> 0L)));
		}
	}

	/**
	 * Reloads imported configuration now, so that it cannot change during the test, and
	 * waits for the application.
	 */
	private static void awaitReady(TestContext context) {
		context.getApplicationContext().getBeanProvider(ConfigImport.class).forEach(ConfigImport::reset);
		kv(context).ifAvailable(TestKv::awaitReady);
		cluster(context).ifAvailable(KvTestCluster::awaitRecovery);
	}

	/** Provides the cluster bean, which does not exist for a single server. */
	private static ObjectProvider<KvTestCluster> cluster(TestContext context) {
		return context.getApplicationContext().getBeanProvider(KvTestCluster.class);
	}

	/**
	 * Provides the {@link TestKv} bean, which does not exist for a cluster, or if the
	 * application uses an external server.
	 */
	private static ObjectProvider<TestKv> kv(TestContext context) {
		return context.getApplicationContext().getBeanProvider(TestKv.class);
	}

	/**
	 * Returns when to reset the server, or {@code null} if the test has no
	 * {@link AutoConfigureTestKv} annotation.
	 */
	private static @Nullable Reset reset(TestContext context) {
		AutoConfigureTestKv annotation = TestContextAnnotationUtils.findMergedAnnotation(context.getTestClass(),
				AutoConfigureTestKv.class);
		return (annotation != null) ? annotation.reset() : null;
	}

}
