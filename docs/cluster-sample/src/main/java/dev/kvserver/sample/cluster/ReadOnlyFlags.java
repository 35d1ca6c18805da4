package dev.kvserver.sample.cluster;

import dev.kvserver.spring.config.KvConfig;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Rejects changes of flags over HTTP while {@code sample.read-only} is {@code true}.
 */
@Component
class ReadOnlyFlags implements HandlerInterceptor, WebMvcConfigurer {

	private static final Logger logger = LoggerFactory.getLogger(ReadOnlyFlags.class);

	private final KvConfig<SampleProperties> properties;

	ReadOnlyFlags(KvConfig<SampleProperties> properties) {
		this.properties = properties;
		properties.onChange((next) -> logger.info("Flags are {}", next.readOnly() ? "read-only" : "writable"));
	}

	@Override
	public void addInterceptors(InterceptorRegistry registry) {
		registry.addInterceptor(this)
			.addPathPatterns("/api/flags/**")
			.includeHttpMethods(HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE);
	}

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		if (this.properties.get().readOnly()) {
			throw new ResponseStatusException(HttpStatus.FORBIDDEN, "flags are read-only");
		}
		return true;
	}

}
