package dev.kvserver.spring.boot.internal.observation;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.observation.DefaultKvClientObservationConvention;
import dev.kvserver.spring.boot.observation.DefaultKvListenerObservationConvention;
import dev.kvserver.spring.boot.observation.DefaultKvLockObservationConvention;
import dev.kvserver.spring.boot.observation.KvClientObservationContext;
import dev.kvserver.spring.boot.observation.KvClientObservationConvention;
import dev.kvserver.spring.boot.observation.KvListenerObservationContext;
import dev.kvserver.spring.boot.observation.KvListenerObservationConvention;
import dev.kvserver.spring.boot.observation.KvLockObservationContext;
import dev.kvserver.spring.boot.observation.KvLockObservationConvention;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Records the spans of a client as Micrometer observations.
 * <p>
 * The registry and the conventions are looked up when all singletons exist. The registry
 * needs the application's handlers, predicates and meter filters, and the classes that
 * declare those may need the client.
 */
public final class ObservationTracer implements KvTracer, SmartInitializingSingleton {

	private static final KvClientObservationConvention CALLS = new DefaultKvClientObservationConvention();

	private static final KvLockObservationConvention LOCKS = new DefaultKvLockObservationConvention();

	private static final KvListenerObservationConvention LISTENERS = new DefaultKvListenerObservationConvention();

	private final BeanFactory beans;

	private volatile Settings settings = new Settings(ObservationRegistry.NOOP, null, null, null);

	public ObservationTracer(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public void afterSingletonsInstantiated() {
		ObservationRegistry registry = this.beans.getBean(ObservationRegistry.class);
		registry.observationConfig().observationHandler(new RunningObservations());
		this.settings = new Settings(registry,
				this.beans.getBeanProvider(KvClientObservationConvention.class).getIfAvailable(),
				this.beans.getBeanProvider(KvLockObservationConvention.class).getIfAvailable(),
				this.beans.getBeanProvider(KvListenerObservationConvention.class).getIfAvailable());
	}

	ObservationRegistry registry() {
		return this.settings.registry();
	}

	/** An observation that a predicate has disabled is not a trace. */
	@Override
	public @Nullable Context current() {
		Observation current = registry().getCurrentObservation();
		return (current != null && !current.isNoop()) ? new ObservedContext(current) : null;
	}

	@Override
	public Span call(MethodDescriptor<?, ?> method, Message request, Metadata headers) {
		KvClientObservationContext context = new KvClientObservationContext(method, request, headers);
		Settings known = this.settings;
		return new ObservedSpan(Observation.start(known.calls(), CALLS, () -> context, known.registry()), context::end);
	}

	@Override
	public Span lock(String name, boolean leadership) {
		KvLockObservationContext context = new KvLockObservationContext(name, leadership);
		Settings known = this.settings;
		return new ObservedSpan(Observation.start(known.locks(), LOCKS, () -> context, known.registry()), context::end);
	}

	@Override
	public Span listener(String name, List<KvEvent> events) {
		Settings known = this.settings;
		return new ObservedSpan(Observation.start(known.listeners(), LISTENERS,
				() -> new KvListenerObservationContext(name, events), known.registry()), (result, failure) -> true);
	}

	/** The registry, and the conventions of the application. */
	private record Settings(ObservationRegistry registry, @Nullable KvClientObservationConvention calls,
			@Nullable KvLockObservationConvention locks, @Nullable KvListenerObservationConvention listeners) {
	}

	private static class ObservedContext implements Context {

		final Observation observation;

		ObservedContext(Observation observation) {
			this.observation = observation;
		}

		/** Avoids {@code scoped}, which would record exceptions as observation errors. */
		@Override
		@SuppressWarnings("try")
		public <T extends @Nullable Object> T run(Supplier<T> work) {
			try (Observation.Scope scope = this.observation.openScope()) {
				return work.get();
			}
		}

		@Override
		public boolean isRunning() {
			return this.observation.getContextView().containsKey(RunningObservations.class);
		}

	}

	private static final class ObservedSpan extends ObservedContext implements Span {

		/** Records the outcome, and returns whether a failure is an error. */
		private final BiPredicate<@Nullable Object, @Nullable Throwable> outcome;

		ObservedSpan(Observation observation, BiPredicate<@Nullable Object, @Nullable Throwable> outcome) {
			super(observation);
			this.outcome = outcome;
		}

		@Override
		public void end(@Nullable Object result, @Nullable Throwable failure) {
			Throwable cause = (failure != null) ? Futures.cause(failure) : null;
			if (this.outcome.test(result, cause) && cause != null) {
				this.observation.error(cause);
			}
			this.observation.stop();
		}

	}

	/** Marks observations while they run, since Micrometer does not expose that state. */
	private static final class RunningObservations implements ObservationHandler<Observation.Context> {

		@Override
		public void onStart(Observation.Context context) {
			context.put(RunningObservations.class, true);
		}

		@Override
		public void onStop(Observation.Context context) {
			context.remove(RunningObservations.class);
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

	}

}
