package dev.kvserver.spring.boot.observation;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.common.KeyValues;

import dev.kvserver.spring.boot.internal.support.ObservationKey;

/**
 * Default convention: observations are named {@code kv.client.calls}.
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
		return KeyValues.of(ObservationKey.SERVICE.withValue(String.valueOf(method.getServiceName())),
				ObservationKey.METHOD.withValue(String.valueOf(method.getBareMethodName())),
				ObservationKey.STATUS.withValue((status != null) ? status.name() : "none"));
	}

	@Override
	public KeyValues getHighCardinalityKeyValues(KvClientObservationContext context) {
		long revision = context.getRevision();
		return (revision > 0) ? KeyValues.of(ObservationKey.REVISION.withValue(Long.toString(revision)))
				: KeyValues.empty();
	}

}
