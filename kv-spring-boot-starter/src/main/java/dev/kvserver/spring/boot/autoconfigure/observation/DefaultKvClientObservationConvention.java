package dev.kvserver.spring.boot.autoconfigure.observation;

import dev.kvserver.spring.boot.autoconfigure.observation.ClientObservations.HighCardinalityKey;
import dev.kvserver.spring.boot.autoconfigure.observation.ClientObservations.LowCardinalityKey;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.common.KeyValues;

/**
 * Default convention: observations are named {@code kv.client.calls}, and have the keys
 * of {@link ClientObservations#CLIENT_CALL}.
 */
public class DefaultKvClientObservationConvention implements KvClientObservationConvention {

	@Override
	public String getName() {
		return "kv.client.calls";
	}

	@Override
	public String getContextualName(KvClientObservationContext context) {
		return context.getMethod().getFullMethodName();
	}

	@Override
	public KeyValues getLowCardinalityKeyValues(KvClientObservationContext context) {
		MethodDescriptor<?, ?> method = context.getMethod();
		Status.Code status = context.getStatusCode();
		return KeyValues.of(LowCardinalityKey.SERVICE.withValue(String.valueOf(method.getServiceName())),
				LowCardinalityKey.METHOD.withValue(String.valueOf(method.getBareMethodName())),
				LowCardinalityKey.STATUS.withValue((status != null) ? status.name() : "none"));
	}

	@Override
	public KeyValues getHighCardinalityKeyValues(KvClientObservationContext context) {
		long revision = context.getRevision();
		return (revision > 0) ? KeyValues.of(HighCardinalityKey.REVISION.withValue(Long.toString(revision)))
				: KeyValues.empty();
	}

}
