package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.extension.KvHttpApi;
import dev.kvserver.spring.boot.server.properties.V2Properties;
import dev.kvserver.v2.internal.KvV2Api;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.ClassUtils;

/**
 * The v2 API of a server. This class does not expose types of the module {@code kv-v2},
 * since an application can exclude that module.
 */
public final class V2Setup implements AutoCloseable {

	public static final String API_CLASS = "dev.kvserver.v2.internal.KvV2Api";

	private static final String ENABLED = "kv.server.v2.enabled";

	/** The APIs that the server should serve; empty if the v2 API is disabled. */
	private final List<KvHttpApi> apis;

	private final Runnable onClose;

	public V2Setup(List<KvHttpApi> apis, Runnable onClose) {
		this.apis = apis;
		this.onClose = onClose;
	}

	public List<KvHttpApi> apis() {
		return this.apis;
	}

	/** Creates the v2 API if the properties enable it. */
	public static V2Setup of(V2Properties properties, KvServer server, @Nullable ClassLoader loader) {
		if (!properties.isEnabled()) {
			return new V2Setup(List.of(), () -> {
			});
		}
		if (!ClassUtils.isPresent(API_CLASS, loader)) {
			throw new InvalidConfigurationPropertyValueException(ENABLED, true,
					"The v2 API is not on the class path. Add the dependency 'dev.kvserver:kv-v2'.");
		}
		return WithModule.of(properties.getPrefix(), server);
	}

	@Override
	public void close() {
		this.onClose.run();
	}

	/** Only loaded if {@code kv-v2} is on the class path. */
	private static final class WithModule {

		static V2Setup of(String prefix, KvServer server) {
			try {
				KvV2Api api = KvV2Api.start(server, prefix);
				return new V2Setup(List.of(api), api::close);
			}
			catch (IllegalArgumentException ex) {
				throw new InvalidConfigurationPropertyValueException("kv.server.v2.prefix", prefix, ex.getMessage());
			}
			catch (IllegalStateException ex) {
				throw new InvalidConfigurationPropertyValueException(ENABLED, true,
						ex.getMessage() + ". Leave 'kv.server.http.enabled' and 'kv.server.listen.enabled' on, "
								+ "or remove this property.");
			}
		}

	}

}
