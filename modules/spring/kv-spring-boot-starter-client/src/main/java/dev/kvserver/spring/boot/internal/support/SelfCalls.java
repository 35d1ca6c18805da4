package dev.kvserver.spring.boot.internal.support;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The calls that the methods of a class certainly make on their own object, and that
 * therefore pass no proxy. They are read from the files of the class and its supertypes.
 * <p>
 * The operand stack need not be followed: a call is on {@code this} if its method obtains
 * no other object that could receive it, as a parameter, a field, a result, a cast or a
 * new object. Everything else is left out, as are the calls of nested classes and of the
 * JDK, and those in a file that cannot be read. Immutable.
 */
final class SelfCalls {

	private static final Log logger = LogFactory.getLog(SelfCalls.class);

	private final Class<?> type;

	/** The classes and interfaces that the type is assignable to. */
	private final Map<ClassDesc, Class<?>> supertypes = new HashMap<>();

	/** The methods of those types, by name and descriptor, a subclass's first. */
	private final Map<String, List<Method>> methods = new HashMap<>();

	/** For each method, those that call it. */
	private final Map<Executable, Set<Executable>> callers = new HashMap<>();

	SelfCalls(Class<?> type) {
		this.type = type;
		add(type);
		for (Class<?> each : this.supertypes.values()) {
			// The JDK's types have helpers that a bean inherits but rarely uses, such as
			// BiFunction.andThen.
			if (each.getClassLoader() == null) {
				continue;
			}
			try (InputStream file = each.getResourceAsStream(ClassUtils.getClassFileName(each))) {
				if (file != null) {
					ClassFile.of().parse(file.readAllBytes()).methods().forEach((method) -> read(each, method));
				}
			}
			catch (IOException | IllegalArgumentException | LinkageError ex) {
				logger.debug("The calls of " + each.getName() + " cannot be checked", ex);
			}
		}
	}

	/** Whether Spring calls a method on the bean itself because of its annotation. */
	static boolean isLifecycleMethod(Executable method) {
		MergedAnnotations annotations = MergedAnnotations.from(method);
		return annotations.isPresent("jakarta.annotation.PostConstruct")
				|| annotations.isPresent("jakarta.annotation.PreDestroy");
	}

	/**
	 * Returns the methods and constructors that run on the object itself, and that reach
	 * a method directly or through helpers that nobody else can call.
	 * @param advised the methods at which the search ends
	 */
	Set<Executable> callers(Method called, Set<Method> advised) {
		Set<Executable> found = new LinkedHashSet<>();
		Set<Executable> seen = new HashSet<>();
		Deque<Executable> open = new ArrayDeque<>(List.of(called));
		while (!open.isEmpty()) {
			for (Executable caller : this.callers.getOrDefault(open.remove(), Set.of())) {
				if (advised.contains(caller) || isEntrance(caller)) {
					found.add(caller);
				}
				else if (seen.add(caller)) {
					open.add(caller);
				}
			}
		}
		return found;
	}

	/** A proxy cannot forward a final method, whose {@code this} is then the proxy. */
	private boolean isEntrance(Executable caller) {
		if (!(caller instanceof Method method)) {
			return true;
		}
		boolean forwarded = (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0 && !method.isSynthetic();
		return (forwarded || isLifecycleMethod(method))
				&& BridgeMethodResolver.getMostSpecificMethod(method, this.type).equals(method);
	}

	private void add(@Nullable Class<?> supertype) {
		ClassDesc name = (supertype != null) ? supertype.describeConstable().orElse(null) : null;
		if (supertype == null || name == null || this.supertypes.putIfAbsent(name, supertype) != null) {
			return;
		}
		ReflectionUtils.doWithLocalMethods(supertype,
				(method) -> this.methods
					.computeIfAbsent(method.getName() + descriptor(method), (any) -> new ArrayList<>())
					.add(method));
		add(supertype.getSuperclass());
		Stream.of(supertype.getInterfaces()).forEach(this::add);
	}

	private static String descriptor(Executable method) {
		Class<?> result = (method instanceof Method named) ? named.getReturnType() : void.class;
		return MethodType.methodType(result, method.getParameterTypes()).descriptorString();
	}

	private void read(Class<?> owner, MethodModel model) {
		String descriptor = model.methodType().stringValue();
		Executable caller = model.methodName().equalsString(ConstantDescs.INIT_NAME)
				? Stream.of(owner.getDeclaredConstructors())
					.filter((each) -> descriptor(each).equals(descriptor))
					.findFirst()
					.orElse(null)
				: declared(owner, model.methodName().stringValue() + descriptor);
		List<CodeElement> code = model.code().map(CodeModel::elementList).orElse(List.of());
		if (caller == null || Modifier.isStatic(caller.getModifiers())) {
			return;
		}
		Set<ClassDesc> others = new HashSet<>(model.methodTypeSymbol().parameterList());
		code.stream().flatMap(SelfCalls::obtained).forEach(others::add);
		for (Call call : code.stream().flatMap(SelfCalls::calls).toList()) {
			Class<?> receiver = this.supertypes.get(call.owner());
			Method called = (receiver != null) ? declared(receiver, call.signature()) : null;
			if (receiver == null || called == null || Modifier.isStatic(called.getModifiers())) {
				continue;
			}
			// The body of a lambda is always bound to the object that creates it.
			boolean lambda = called.isSynthetic() && Modifier.isPrivate(called.getModifiers());
			if (lambda || others.stream().noneMatch((other) -> mayBe(other, receiver))) {
				Method target = call.special() ? BridgeMethodResolver.findBridgedMethod(called)
						: BridgeMethodResolver.getMostSpecificMethod(called, this.type);
				this.callers.computeIfAbsent(target, (any) -> new LinkedHashSet<>()).add(caller);
			}
		}
	}

	/** Returns the method that a type declares or inherits. */
	private @Nullable Method declared(Class<?> owner, String signature) {
		List<Method> all = this.methods.getOrDefault(signature, List.of());
		return Stream
			.concat(all.stream().filter((method) -> method.getDeclaringClass() == owner),
					all.stream().filter((method) -> method.getDeclaringClass().isAssignableFrom(owner)))
			.findFirst()
			.orElse(null);
	}

	private static Stream<ClassDesc> obtained(CodeElement element) {
		return switch (element) {
			case FieldInstruction field when field.opcode() == Opcode.GETFIELD || field.opcode() == Opcode.GETSTATIC ->
				Stream.of(field.typeSymbol());
			case InvokeInstruction call -> Stream.of(call.typeSymbol().returnType());
			case InvokeDynamicInstruction call -> Stream.of(call.typeSymbol().returnType());
			case TypeCheckInstruction cast when cast.opcode() == Opcode.CHECKCAST -> Stream.of(cast.type().asSymbol());
			case NewObjectInstruction created -> Stream.of(created.className().asSymbol());
			case ExceptionCatch handler -> handler.catchType().map(ClassEntry::asSymbol).stream();
			default -> Stream.empty();
		};
	}

	private static Stream<Call> calls(CodeElement element) {
		return switch (element) {
			case InvokeInstruction call -> Stream.of(new Call(call.owner().asSymbol(),
					call.name().stringValue() + call.type().stringValue(), call.opcode() == Opcode.INVOKESPECIAL));
			// A reference such as Stock::reserve captures nothing, and has no receiver
			// yet.
			case InvokeDynamicInstruction lambda when lambda.typeSymbol().parameterCount() > 0
					&& lambda.bootstrapArgs().size() > 1
					&& lambda.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body ->
				Stream.of(new Call(body.owner(), body.methodName() + body.lookupDescriptor(), false));
			default -> Stream.empty();
		};
	}

	/** Whether a value, or an element of it, can receive the calls of a type. */
	private boolean mayBe(ClassDesc value, Class<?> receiver) {
		if (!value.isClassOrInterface()) {
			return value.isArray() && mayBe(value.componentType(), receiver);
		}
		String descriptor = value.descriptorString();
		String name = ClassUtils.convertResourcePathToClassName(descriptor.substring(1, descriptor.length() - 1));
		try {
			return receiver.isAssignableFrom(Class.forName(name, false, this.type.getClassLoader()));
		}
		catch (ClassNotFoundException | LinkageError ex) {
			return true;
		}
	}

	/**
	 * A call that may be on {@code this}.
	 *
	 * @param special whether it is a call of {@code super}, which no override replaces
	 */
	private record Call(ClassDesc owner, String signature, boolean special) {
	}

}
