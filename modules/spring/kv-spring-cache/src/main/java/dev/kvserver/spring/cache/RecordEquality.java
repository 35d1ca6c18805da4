package dev.kvserver.spring.cache;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;

import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ClassUtils;

/**
 * Finds out whether a record has the {@code equals} that the compiler generates. Only the
 * class file shows this reliably. If the class file is unavailable, as in a native image,
 * a final {@code equals} is assumed to be generated.
 */
final class RecordEquality extends ClassVisitor {

	private static final ClassValue<Boolean> IMPLICIT = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
				if (file == null) {
					return Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers());
				}
				RecordEquality visitor = new RecordEquality();
				new ClassReader(file).accept(visitor, ClassReader.SKIP_DEBUG);
				return visitor.generated;
			}
			catch (IOException | NoSuchMethodException ex) {
				return false;
			}
		}

	};

	private boolean generated;

	private RecordEquality() {
		super(SpringAsmInfo.ASM_VERSION);
	}

	static boolean isImplicit(Class<?> type) {
		return IMPLICIT.get(type);
	}

	@Override
	public MethodVisitor visitMethod(int access, String method, String descriptor, @Nullable String signature,
			String @Nullable [] exceptions) {
		return new MethodVisitor(SpringAsmInfo.ASM_VERSION) {

			@Override
			public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
				if (name.equals("equals") && bootstrap.getOwner().equals("java/lang/runtime/ObjectMethods")) {
					RecordEquality.this.generated = true;
				}
			}

		};
	}

}
