package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.queue.KvRetryPolicy;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvQueueListener;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.ClassUtils;

/** A bean method that is annotated with {@link KvQueueListener}. */
final class QueueListenerMethod {

	/** The annotations whose advice returns normally without calling the method. */
	private static final List<String> SKIPPING = List.of(KvLeaderOnly.class.getName(),
			"net.javacrumbs.shedlock.spring.annotation.SchedulerLock");

	private static final Pattern CONCURRENCY = Pattern.compile("(?:[0-9]+-)?([0-9]{1,4})");

	private final ListenerInvoker invoker;

	private final Type type;

	private final boolean takesClaim;

	private final String queue;

	private final int concurrency;

	private final KvRetryPolicy policy;

	QueueListenerMethod(Object bean, String beanName, Method method, KvQueueListener annotation,
			UnaryOperator<String> resolver) {
		this.invoker = new ListenerInvoker(KvQueueListener.class, bean, beanName, method);
		Class<?>[] parameters = method.getParameterTypes();
		int count = parameters.length - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
		this.takesClaim = count == 2 && parameters[1] == KvClaim.class;
		if (Modifier.isStatic(method.getModifiers()) || (count != 1 && !this.takesClaim)
				|| parameters[0] == KvClaim.class) {
			throw new IllegalStateException(this.invoker.name()
					+ " cannot be called: it must not be static, and take an item, optionally followed by a KvClaim");
		}
		MergedAnnotations annotations = MergedAnnotations.from(
				AopUtils.getMostSpecificMethod(method, AopProxyUtils.ultimateTargetClass(bean)),
				SearchStrategy.TYPE_HIERARCHY);
		for (String skipping : SKIPPING) {
			if (annotations.isPresent(skipping)) {
				throw new IllegalStateException(this.invoker.name() + " must not be @"
						+ ClassUtils.getShortName(skipping) + ": the items of skipped calls would be lost");
			}
		}
		this.type = ListenerSignature.valueType(method, AopProxyUtils.ultimateTargetClass(bean));
		try {
			this.queue = KeyNames.checkName(resolver.apply(annotation.value()));
			this.concurrency = concurrency(resolver.apply(annotation.concurrency()));
			this.policy = policy(annotation, resolver);
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalStateException(this.invoker.name() + ": " + ex.getMessage(), ex);
		}
	}

	private static int concurrency(String text) {
		Matcher range = CONCURRENCY.matcher(text.strip());
		Checks.require(range.matches(), "concurrency", text, "a number from 0 to 9999");
		return Integer.parseInt(range.group(1));
	}

	private static KvRetryPolicy policy(KvQueueListener annotation, UnaryOperator<String> resolver) {
		KvRetryPolicy defaults = KvRetryPolicy.DEFAULT;
		Function<String, Duration> duration = DurationStyle::detectAndParse;
		return KvRetryPolicy.builder()
			.maxAttempts(parse("maxAttempts", resolver.apply(annotation.maxAttempts()), Integer::valueOf,
					defaults.maxAttempts()))
			.initialDelay(
					parse("initialDelay", resolver.apply(annotation.initialDelay()), duration, defaults.initialDelay()))
			.maxDelay(parse("maxDelay", resolver.apply(annotation.maxDelay()), duration, defaults.maxDelay()))
			.unreadableTimeout(parse("unreadableTimeout", resolver.apply(annotation.unreadableTimeout()), duration,
					defaults.unreadableTimeout()))
			.keepMessages(parse("keepMessages", resolver.apply(annotation.keepMessages()), QueueListenerMethod::flag,
					defaults.keepMessages()))
			.build();
	}

	private static boolean flag(String text) {
		return Objects.requireNonNull(DefaultConversionService.getSharedInstance().convert(text, Boolean.class));
	}

	private static <T> T parse(String attribute, String text, Function<String, T> parser, T standard) {
		try {
			return text.isBlank() ? standard : parser.apply(text.strip());
		}
		catch (IllegalArgumentException | ConversionException ex) {
			throw new IllegalArgumentException(
					attribute + ": " + text + " (expected: a value such as " + standard + ")", ex);
		}
	}

	ListenerInvoker invoker() {
		return this.invoker;
	}

	/** Creates workers that are not started yet. */
	List<QueueWorker> createWorkers(KvQueues queues, KvTemplate template) {
		KvQueue<Object> items = queues.queue(this.queue,
				template.codec(ParameterizedTypeReference.<Object>forType(this.type)), this.policy);
		ClientParts parts = ClientInternals.of(template.client());
		List<QueueWorker> workers = IntStream.rangeClosed(1, this.concurrency)
			.mapToObj((number) -> new QueueWorker(parts.scheduler(), parts.tracing(), items, this.invoker,
					this.takesClaim, number))
			.toList();
		this.invoker.runsWhile(() -> workers.stream().anyMatch(QueueWorker::isRunning));
		return workers;
	}

}
