package dev.kvserver.client.internal.endpoint;

import java.util.List;
import java.util.concurrent.Executor;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Looks up hosts outside of gRPC's synchronization context, one lookup at a time, and
 * passes the result to the channel. Only {@link #find} is called outside of that context.
 *
 * @param <T> the type that describes the hosts
 */
public abstract class HostsResolver<T> extends NameResolver {

	private final SynchronizationContext context;

	private final Executor lookups;

	/** This and the following fields are only used in the synchronization context. */
	private @Nullable Listener2 listener;

	private @Nullable T hosts;

	private boolean resolving;

	private boolean stopped;

	protected HostsResolver(Args args) {
		this.context = args.getSynchronizationContext();
		this.lookups = requireNonNull(args.getOffloadExecutor());
	}

	@Override
	public void start(Listener2 target) {
		this.listener = target;
		refresh();
	}

	@Override
	public void shutdown() {
		this.stopped = true;
	}

	/**
	 * Looks up hosts. If a lookup of other hosts is in progress, this lookup follows it.
	 */
	protected final void resolve(T next) {
		this.hosts = next;
		if (this.resolving || this.stopped) {
			return;
		}
		this.resolving = true;
		this.lookups.execute(() -> {
			StatusOr<List<EquivalentAddressGroup>> found = find(next);
			this.context.execute(() -> {
				this.resolving = false;
				publish(found);
				if (this.hosts != next) {
					resolve(requireNonNull(this.hosts));
				}
			});
		});
	}

	protected final void publish(StatusOr<List<EquivalentAddressGroup>> found) {
		Listener2 target = this.listener;
		if (!this.stopped && target != null) {
			target.onResult2(ResolutionResult.newBuilder().setAddressesOrError(found).build());
		}
	}

	/** Returns the addresses of hosts. May block. */
	protected abstract StatusOr<List<EquivalentAddressGroup>> find(T known);

}
