package dev.kvserver.server.internal.service.guard;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.options.KvServerOptions;

import static org.assertj.core.api.Assertions.assertThat;

class MethodEffectsTests {

	@Test
	void everyMethodOfTheClientPortDeclaresItsEffect() {
		List<ServiceDescriptor> services = new ArrayList<>(Services.descriptors(KvServerOptions.builder().build()));
		services.addAll(List.of(InspectGrpc.getServiceDescriptor(), HealthGrpc.getServiceDescriptor(),
				io.grpc.reflection.v1.ServerReflectionGrpc.getServiceDescriptor(),
				io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor()));
		assertThat(services.stream()
			.flatMap((service) -> service.getMethods().stream())
			.map(MethodDescriptor::getFullMethodName)).isNotEmpty().isSubsetOf(MethodEffects.declared());
	}

	/** Compares with the store's ranges, for all short keys with the extreme bytes. */
	@Test
	void rangesAgreeWithThoseOfTheStore() {
		List<ByteString> keys = keys(3);
		for (ByteString key : keys(2)) {
			for (ByteString end : keys(2)) {
				List<ByteString> contained = keys.stream()
					.filter((each) -> KeyRange.of(key, end).contains(each.toByteArray()))
					.toList();
				for (ByteString prefix : contained.isEmpty() ? List.<ByteString>of() : keys(2)) {
					KvKeyRange range = new KvKeyRange(key, end);
					assertThat(range.overlaps(prefix))
						.isEqualTo(contained.stream().anyMatch((each) -> each.startsWith(prefix)));
					boolean within = contained.stream().allMatch((each) -> each.startsWith(prefix));
					// There are keys between 1 and 0xfe that are not listed.
					assertThat(within || !range.isWithin(prefix)).isTrue();
					assertThat(KvKeyRange.ofPrefix(prefix.concat(key)).isWithin(prefix)).isTrue();
				}
			}
		}
	}

	private static List<ByteString> keys(int maxLength) {
		List<ByteString> keys = new ArrayList<>(List.of(ByteString.EMPTY));
		for (int i = 0; keys.get(i).size() < maxLength; i++) {
			for (byte next : new byte[] { 0, 1, (byte) 0xfe, (byte) 0xff }) {
				keys.add(keys.get(i).concat(ByteString.copyFrom(new byte[] { next })));
			}
		}
		return keys;
	}

}
