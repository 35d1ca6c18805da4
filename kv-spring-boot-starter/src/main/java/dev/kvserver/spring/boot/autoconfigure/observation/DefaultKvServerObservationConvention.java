package dev.kvserver.spring.boot.autoconfigure.observation;

import dev.kvserver.spring.boot.autoconfigure.observation.ClientObservations.LowCardinalityKey;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.common.KeyValues;

/**
 * Default convention: observations are named {@code kv.server.calls}, and have the keys
 * of {@link ClientObservations#SERVER_CALL}.
 */
public class DefaultKvServerObservationConvention implements KvServerObservationConvention {

	@Override
	public String getName() {
		return "kv.server.calls";
	}

	@Override
	public String getContextualName(KvServerObservationContext context) {
		return context.getCall().getMethodDescriptor().getFullMethodName();
	}

	@Override
	public KeyValues getLowCardinalityKeyValues(KvServerObservationContext context) {
		MethodDescriptor<?, ?> method = context.getCall().getMethodDescriptor();
		Status status = context.getStatus();
		return KeyValues.of(LowCardinalityKey.SYSTEM.withValue("grpc"),
				LowCardinalityKey.SERVICE.withValue(String.valueOf(method.getServiceName())),
				LowCardinalityKey.METHOD.withValue(String.valueOf(method.getBareMethodName())),
				LowCardinalityKey.STATUS.withValue((status != null) ? status.getCode().name() : "none"));
	}

}
