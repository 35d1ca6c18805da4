package dev.kvserver.spring.cache.internal.entry;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.reflect.Modifier;
import java.lang.runtime.ObjectMethods;

import org.springframework.util.ClassUtils;

/**
 * Finds out whether a record has the {@code equals} that the compiler generates. Only the
 * class file shows this reliably. If the class file is unavailable, as in a native image,
 * a final {@code equals} is assumed to be generated.
 */
final class RecordEquality {

	private static final ClassValue<Boolean> IMPLICIT = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
				if (file == null) {
					return Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers());
				}
				return ClassFile.of()
					.parse(file.readAllBytes())
					.methods()
					.stream()
					.flatMap((method) -> method.code().stream().flatMap(CodeModel::elementStream))
					.anyMatch(RecordEquality::isGeneratedEquals);
			}
			catch (IOException | NoSuchMethodException ex) {
				return false;
			}
		}

	};

	private RecordEquality() {
	}

	static boolean isImplicit(Class<?> type) {
		return IMPLICIT.get(type);
	}

	private static boolean isGeneratedEquals(CodeElement code) {
		return code instanceof InvokeDynamicInstruction call && call.name().equalsString("equals")
				&& call.bootstrapMethod().owner().descriptorString().equals(ObjectMethods.class.descriptorString());
	}

}
