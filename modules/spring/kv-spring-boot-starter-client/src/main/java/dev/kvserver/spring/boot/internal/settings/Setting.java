package dev.kvserver.spring.boot.internal.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares how the value of a {@code kv} property is treated. The field of each text
 * property must have this annotation. On a properties class, or on the field of a
 * section, a map or a list, it also applies to all names below.
 */
@Target({ ElementType.FIELD, ElementType.TYPE })
@Retention(RetentionPolicy.RUNTIME)
public @interface Setting {

	/** The treatments. Use {@link Treatment#ORDINARY} if no other one applies. */
	Treatment[] value();

}
