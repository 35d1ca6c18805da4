package dev.kvserver.spring.boot.internal.discovery;

import java.util.List;
import java.util.Map;

import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Metadata;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.util.ForwardingClientStreamTracer;
import io.grpc.util.ForwardingLoadBalancer;
import io.grpc.util.ForwardingLoadBalancerHelper;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Wraps gRPC's outlier detection to work around two bugs. Without this wrapper, a call
 * that starts during an address update would never complete, not even at its deadline,
 * and each closed channel would remain in memory.
 */
final class OutlierDetection extends LoadBalancerProvider {

	/** The name of this policy in the configuration of a service. */
	static final String POLICY = "kv_outlier_detection";

	private static final int PRIORITY = 5;

	private final LoadBalancerProvider delegate = requireNonNull(
			LoadBalancerRegistry.getDefaultRegistry().getProvider("outlier_detection_experimental"));

	@Override
	public boolean isAvailable() {
		return true;
	}

	@Override
	public int getPriority() {
		return PRIORITY;
	}

	@Override
	public String getPolicyName() {
		return POLICY;
	}

	@Override
	public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
		return this.delegate.parseLoadBalancingPolicyConfig(config);
	}

	@Override
	public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
		return new Balancer(this.delegate.newLoadBalancer(new Helper(helper)), disabled());
	}

	private @Nullable Object disabled() {
		return parseLoadBalancingPolicyConfig(Map.of("childPolicy", List.of(Map.of("round_robin", Map.of()))))
			.getConfig();
	}

	/**
	 * Cancels the timer of gRPC's balancer on shutdown, since the timer retains the
	 * channel.
	 */
	private static final class Balancer extends ForwardingLoadBalancer {

		private final LoadBalancer delegate;

		private final @Nullable Object disabled;

		private @Nullable ResolvedAddresses latest;

		Balancer(LoadBalancer delegate, @Nullable Object disabled) {
			this.delegate = delegate;
			this.disabled = disabled;
		}

		@Override
		protected LoadBalancer delegate() {
			return this.delegate;
		}

		@Override
		public Status acceptResolvedAddresses(ResolvedAddresses addresses) {
			this.latest = addresses;
			return super.acceptResolvedAddresses(addresses);
		}

		@Override
		public void shutdown() {
			if (this.latest != null) {
				super.acceptResolvedAddresses(
						this.latest.toBuilder().setLoadBalancingPolicyConfig(this.disabled).build());
			}
			super.shutdown();
		}

	}

	/** Protects calls from exceptions in gRPC's call counters. */
	private static final class Helper extends ForwardingLoadBalancerHelper {

		private final LoadBalancer.Helper delegate;

		Helper(LoadBalancer.Helper delegate) {
			this.delegate = delegate;
		}

		@Override
		protected LoadBalancer.Helper delegate() {
			return this.delegate;
		}

		@Override
		public void updateBalancingState(ConnectivityState state, LoadBalancer.SubchannelPicker picker) {
			super.updateBalancingState(state, new LoadBalancer.SubchannelPicker() {

				@Override
				public LoadBalancer.PickResult pickSubchannel(LoadBalancer.PickSubchannelArgs call) {
					LoadBalancer.PickResult result = picker.pickSubchannel(call);
					ClientStreamTracer.Factory counters = result.getStreamTracerFactory();
					return (counters != null) ? result.copyWithStreamTracerFactory(new Counters(counters)) : result;
				}

			});
		}

	}

	private static final class Counters extends ClientStreamTracer.Factory {

		private final ClientStreamTracer.Factory delegate;

		Counters(ClientStreamTracer.Factory delegate) {
			this.delegate = delegate;
		}

		@Override
		public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
			ClientStreamTracer counter = this.delegate.newClientStreamTracer(info, headers);
			return new ForwardingClientStreamTracer() {

				@Override
				protected ClientStreamTracer delegate() {
					return counter;
				}

				@Override
				public void streamClosed(Status status) {
					try {
						super.streamClosed(status);
					}
					catch (NullPointerException ex) {
						// The instance was being updated when it was chosen. The call is
						// not counted.
					}
				}

			};
		}

	}

}
