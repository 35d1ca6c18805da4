package dev.kvserver.spring.boot.internal.settings;

import java.util.LinkedHashMap;
import java.util.Map;

import javax.lang.model.element.Modifier;

import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Fails startup if the application was processed ahead of time, and a property that
 * decides which beans exist has changed since then. Conditions are not evaluated again,
 * so the new value would be ignored.
 */
public final class AotPropertiesCheck implements BeanFactoryInitializationAotProcessor {

	private static final String EXPOSE = "kv.server.grpc.expose-on-application-server";

	/** The placeholder for a default that depends on other beans. */
	private static final String NOT_SET = "not set";

	@Override
	public BeanFactoryInitializationAotContribution processAheadOfTime(ConfigurableListableBeanFactory beans) {
		Map<String, String> values = values(beans);
		return (generation, code) -> {
			GeneratedMethod registration = code.getMethods().add("registerKvPropertiesCheck", (method) -> {
				method.addModifiers(Modifier.PRIVATE, Modifier.STATIC);
				method.addParameter(ConfigurableListableBeanFactory.class, "beans");
				method.addStatement("$T<String, String> values = new $T<>()", Map.class, LinkedHashMap.class);
				values.forEach((name, value) -> method.addStatement("values.put($S, $S)", name, value));
				method.addStatement("$T.register(beans, values)", AotPropertiesCheck.class);
			});
			code.addInitializer(registration.toMethodReference());
		};
	}

	/**
	 * Called by the generated code, with the values of the build. The check is a
	 * post-processor, since other initializers can still add properties.
	 */
	public static void register(ConfigurableListableBeanFactory beans, Map<String, String> built) {
		BeanFactoryPostProcessor check = (factory) -> values(factory).forEach((name, value) -> {
			if (!value.equals(built.getOrDefault(name, value))) {
				throw new InvalidPropertiesException(
						"'%s' is %s, but it was %s when the application was processed ahead of time.".formatted(name,
								value, built.get(name)),
						"That property decides which beans exist, so give it the same value during the build.");
			}
		});
		beans.registerSingleton("kvAotPropertiesCheck", check);
	}

	/** Returns the properties that conditions read in this application. */
	public static Map<String, String> values(ConfigurableListableBeanFactory beans) {
		Environment environment = beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME,
				Environment.class);
		Map<String, String> values = new LinkedHashMap<>();
		if (BootstrapServer.Provider.find() != null) {
			boolean embedded = ServerMode.of(environment).hasServer();
			values.put(ServerMode.PROPERTY, embedded ? "embedded or standalone" : "external");
			if (embedded) {
				read(environment, "kv.server.listen.enabled", "true", values);
				read(environment, "kv.server.in-process.enabled", "false", values);
				read(environment, "kv.server.interceptors.observation", NOT_SET, values);
				read(environment, EXPOSE, "false", values);
			}
		}
		if ("true".equals(values.get(EXPOSE))) {
			read(environment, "kv.server.election.enabled", "true", values);
			read(environment, "kv.server.lock.enabled", "true", values);
		}
		read(environment, "kv.registration.enabled", NOT_SET, values);
		read(environment, "kv.session.enabled", "true", values);
		return values;
	}

	private static void read(Environment environment, String name, String defaultValue, Map<String, String> values) {
		values.put(name,
				KvBindHandler.bind(Binder.get(environment), name, Boolean.class)
					.map(String::valueOf)
					.orElseGet(() -> defaultValue));
	}

}
