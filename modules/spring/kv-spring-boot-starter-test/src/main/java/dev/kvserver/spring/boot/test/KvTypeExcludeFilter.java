package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;

import org.springframework.boot.test.context.filter.annotation.StandardAnnotationCustomizableTypeExcludeFilter;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.MetadataReaderFactory;

import dev.kvserver.spring.boot.connection.KvChannelCustomizer;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;

/** Excludes components that are not part of {@link KvTest @KvTest}. */
final class KvTypeExcludeFilter extends StandardAnnotationCustomizableTypeExcludeFilter<KvTest> {

	private static final Set<Class<?>> KNOWN = Set.of(Converter.class, GenericConverter.class,
			KvChannelCustomizer.class, KvClientCustomizer.class, KvServerOptionsCustomizer.class,
			KvValueConverter.class);

	/** Called by Spring with the test class. */
	KvTypeExcludeFilter(Class<?> testClass) {
		super(testClass);
	}

	@Override
	protected Set<Class<?>> getKnownIncludes() {
		return KNOWN;
	}

	@Override
	protected boolean defaultInclude(MetadataReader reader, MetadataReaderFactory factory) throws IOException {
		return super.defaultInclude(reader, factory) || hasListener(reader.getAnnotationMetadata(), factory);
	}

	/** Whether a type declares or inherits a listener. */
	private static boolean hasListener(AnnotationMetadata type, MetadataReaderFactory factory) {
		return type.hasAnnotatedMethods(KvListener.class.getName())
				|| Stream.concat(Stream.ofNullable(type.getSuperClassName()), Stream.of(type.getInterfaceNames()))
					.filter((name) -> !name.startsWith("java."))
					.anyMatch((name) -> hasListener(name, factory));
	}

	private static boolean hasListener(String name, MetadataReaderFactory factory) {
		try {
			return hasListener(factory.getMetadataReader(name).getAnnotationMetadata(), factory);
		}
		catch (IOException ex) {
			// The type is not on the class path, so the component cannot be created.
			return false;
		}
	}

}
