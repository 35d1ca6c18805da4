package dev.kvserver.spring.boot.internal.lock;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Lets the entity manager of {@code open-in-view} bypass the second-level cache if it was
 * opened after the request had taken its lock. The application decides the order of those
 * two interceptors, so this one follows both.
 */
public final class ViewInterceptor implements WebMvcConfigurer, HandlerInterceptor {

	private final LockContext context;

	public ViewInterceptor(LockContext context) {
		this.context = context;
	}

	@Override
	public void addInterceptors(InterceptorRegistry registry) {
		registry.addInterceptor(this).order(Ordered.LOWEST_PRECEDENCE);
	}

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		this.context.afterEntityManagerOpened();
		return true;
	}

}
