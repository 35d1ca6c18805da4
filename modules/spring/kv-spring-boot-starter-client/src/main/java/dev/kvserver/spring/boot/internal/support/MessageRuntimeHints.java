package dev.kvserver.spring.boot.internal.support;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.ProtocolMessageEnum;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

import static java.util.Objects.requireNonNull;

/**
 * Runtime hints for native images: protobuf accesses messages by reflection, to print
 * them and to convert them to JSON.
 */
public final class MessageRuntimeHints implements RuntimeHintsRegistrar {

	private static final List<ServiceDescriptor> SERVICES = List.of(KVGrpc.getServiceDescriptor(),
			WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
			MaintenanceGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
			ElectionGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(), InspectGrpc.getServiceDescriptor());

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {

		Set<Class<?>> seen = new HashSet<>();
		for (ServiceDescriptor service : SERVICES) {
			for (MethodDescriptor<?, ?> method : service.getMethods()) {
				register(hints, prototype(method.getRequestMarshaller()), seen);
				register(hints, prototype(method.getResponseMarshaller()), seen);
			}
		}
	}

	private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
		return (Message) requireNonNull(((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype());
	}

	/** Registers a message and the types of its fields. */
	private static void register(RuntimeHints hints, Message message, Set<Class<?>> seen) {
		if (!seen.add(message.getClass())) {
			return;
		}
		Message.Builder builder = message.newBuilderForType();
		registerMethods(hints, message.getClass());
		registerMethods(hints, builder.getClass());
		for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
			if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
				register(hints, builder.newBuilderForField(field).getDefaultInstanceForType(), seen);
			}
		}
	}

	private static void registerMethods(RuntimeHints hints, Class<?> type) {
		hints.reflection().registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
		for (Method method : type.getMethods()) {
			if (ProtocolMessageEnum.class.isAssignableFrom(method.getReturnType())) {
				hints.reflection().registerType(method.getReturnType(), MemberCategory.INVOKE_PUBLIC_METHODS);
			}
		}
	}

}
