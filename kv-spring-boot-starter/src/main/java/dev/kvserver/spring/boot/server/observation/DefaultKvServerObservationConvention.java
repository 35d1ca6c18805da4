package dev.kvserver.spring.boot.server.observation;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.common.KeyValues;

import dev.kvserver.spring.boot.internal.support.ObservationKey;

/**
 * Default convention: observations are named {@code kv.server.calls}.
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
		// The keys are in alphabetical order, so that Micrometer does not have to sort
		// them.
		return KeyValues.of(ObservationKey.STATUS.withValue((status != null) ? status.getCode().name() : "none"),
				ObservationKey.METHOD.withValue(String.valueOf(method.getBareMethodName())),
				ObservationKey.SERVICE.withValue(String.valueOf(method.getServiceName())),
				ObservationKey.SYSTEM.withValue("grpc"));
	}

}
