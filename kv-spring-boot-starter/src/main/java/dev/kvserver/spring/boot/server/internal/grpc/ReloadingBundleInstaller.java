package dev.kvserver.spring.boot.server.internal.grpc;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.ssl.SslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;

/**
 * Lets Spring Boot's gRPC server use the renewed certificates of its SSL bundle. That
 * server reads its bundle only once, so it is given another bundle, whose
 * {@link ReloadingManagers} follow the updates of the configured one.
 */
public final class ReloadingBundleInstaller implements BeanPostProcessor {

	private static final Log logger = LogFactory.getLog(ReloadingBundleInstaller.class);

	private static final String NAME_PREFIX = "kv-reloading-";

	private final BeanFactory beans;

	public ReloadingBundleInstaller(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof GrpcServerProperties properties) {
			install(properties.getSsl());
		}
		return bean;
	}

	/** An unknown bundle is left for Spring Boot to report. */
	private void install(GrpcServerProperties.Ssl ssl) {
		String name = ssl.getBundle();
		if (name == null || name.startsWith(NAME_PREFIX) || Boolean.FALSE.equals(ssl.getEnabled())
				|| !canChange(name)) {
			return;
		}
		SslBundles bundles = this.beans.getBeanProvider(SslBundles.class).getIfUnique();
		if (bundles instanceof SslBundleRegistry registry && bundles.getBundleNames().contains(name)) {
			// Spring Cloud initializes the properties again after a refresh.
			if (!bundles.getBundleNames().contains(NAME_PREFIX + name)) {
				registry.registerBundle(NAME_PREFIX + name, follow(bundles, name));
			}
			ssl.setBundle(NAME_PREFIX + name);
		}
	}

	/** A bundle that was registered in code does not say whether it is updated. */
	private boolean canChange(String name) {
		SslProperties.Bundles declared = this.beans.getBeanProvider(SslProperties.class)
			.getIfUnique(SslProperties::new)
			.getBundle();
		SslBundleProperties bundle = declared.getPem().containsKey(name) ? declared.getPem().get(name)
				: declared.getJks().get(name);
		return bundle == null || bundle.isReloadOnUpdate();
	}

	private static SslBundle follow(SslBundles bundles, String name) {
		SslBundle first = bundles.getBundle(name);
		ReloadingManagers managers = new ReloadingManagers(first.getManagers());
		bundles.addBundleUpdateHandler(name, (updated) -> {
			try {
				managers.update(updated.getManagers());
			}
			catch (IllegalStateException ex) {
				logger.warn("The SSL bundle '" + name + "' has changed but cannot be used. Spring Boot's gRPC server "
						+ "continues to use the previous one: "
						+ NestedExceptionUtils.getMostSpecificCause(ex).getMessage());
			}
		});
		// Without stores, the Actuator reports each certificate only under its own
		// bundle.
		return SslBundle.of(null, null, first.getOptions(), first.getProtocol(), managers);
	}

}
