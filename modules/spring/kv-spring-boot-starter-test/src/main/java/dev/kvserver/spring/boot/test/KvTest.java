package dev.kvserver.spring.boot.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.filter.annotation.TypeExcludeFilters;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.env.Environment;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Test slice for the part of an application that uses the server: the
 * {@link dev.kvserver.client.KvClient}, imported configuration, beans with
 * {@link dev.kvserver.spring.boot.listener.KvListener @KvListener} methods, converters,
 * and customizers of the client and of the server's options. Other beans of the
 * application are not created, and auto-configuration is limited to the server and its
 * clients.
 * <p>
 * The server is provided by {@link AutoConfigureTestKv @AutoConfigureTestKv}. Add that
 * annotation to change the server's settings.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@BootstrapWith(KvTestContextBootstrapper.class)
@ExtendWith(SpringExtension.class)
@OverrideAutoConfiguration(enabled = false)
@TypeExcludeFilters(KvTypeExcludeFilter.class)
@AutoConfigureTestKv
@ImportAutoConfiguration
public @interface KvTest {

	/**
	 * Properties for the {@link Environment}, as {@code key=value}.
	 * @return the properties
	 */
	String[] properties() default {};

	/**
	 * Whether to use the default filters.
	 * @return {@code false} to only include the beans of {@link #includeFilters()}
	 */
	boolean useDefaultFilters() default true;

	/**
	 * Additional components.
	 * @return the filters
	 */
	Filter[] includeFilters() default {};

	/**
	 * Excluded components.
	 * @return the filters
	 */
	Filter[] excludeFilters() default {};

	/**
	 * Excluded auto-configuration classes.
	 * @return the classes
	 */
	@AliasFor(annotation = ImportAutoConfiguration.class, attribute = "exclude")
	Class<?>[] excludeAutoConfiguration() default {};

}
