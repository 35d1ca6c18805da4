package dev.kvserver.spring.boot.internal.support;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AnnotatedMethodsTests {

	@Test
	void findsAComposedAnnotationInAGenericInterfaceOfASuperclass() {
		assertThat(AnnotatedMethods.find(Child.class, Wanted.class).keySet()).singleElement()
			.extracting(Method::getDeclaringClass)
			.isEqualTo(Child.class);
	}

	@Test
	void ignoresOtherAnnotations() {
		assertThat(AnnotatedMethods.existIn(getClass(), Wanted.class.getName())).isFalse();
	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Wanted {

	}

	@Wanted
	@Retention(RetentionPolicy.RUNTIME)
	@interface Composed {

	}

	interface Job<T> {

		@Composed
		void run(T input);

	}

	abstract static class Parent implements Job<String> {

	}

	static class Child extends Parent {

		@Override
		public void run(String input) {
		}

	}

}
