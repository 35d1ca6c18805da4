package dev.kvserver.spring.boot.internal.actuator;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

import com.google.protobuf.ByteString;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.spring.boot.internal.secret.SecretCheck;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Health of external servers: up if they respond to a linearizable read, as in
 * {@code etcdctl endpoint health}, and the {@link SecretCheck} has not failed.
 */
public final class KvRemoteHealthIndicator extends AbstractHealthIndicator {

	private static final RangeRequest READ = RangeRequest.newBuilder()
		.setKey(ByteString.copyFromUtf8("health"))
		.setCountOnly(true)
		.build();

	private final Function<RangeRequest, CompletableFuture<RangeResponse>> ranges;

	private final ObjectProvider<SecretCheck> secrets;

	public KvRemoteHealthIndicator(Function<RangeRequest, CompletableFuture<RangeResponse>> ranges,
			ObjectProvider<SecretCheck> secrets) {
		super("The KV server does not respond");
		this.ranges = ranges;
		this.secrets = secrets;
	}

	@Override
	protected void doHealthCheck(Health.Builder builder) throws Exception {
		try {
			builder.up().withDetail("revision", this.ranges.apply(READ).get().getHeader().getRevision());
		}
		catch (ExecutionException ex) {
			if (!(ex.getCause() instanceof EtcdException refused) || refused.error() != EtcdError.PERMISSION_DENIED) {
				throw ex;
			}
			// The servers are healthy, but the user cannot read this key.
			builder.up();
		}
		addSecretCheck(builder, this.secrets);
	}

	/**
	 * Sets the health status to DOWN if the secrets were rejected, and adds a detail that
	 * explains the fix.
	 */
	public static void addSecretCheck(Health.Builder builder, ObjectProvider<SecretCheck> secrets) {
		secrets.ifUnique((check) -> {
			RuntimeException failure = check.failure();
			if (failure != null) {
				builder.down().withDetail("encryption", String.valueOf(failure.getMessage()));
			}
		});
	}

}
