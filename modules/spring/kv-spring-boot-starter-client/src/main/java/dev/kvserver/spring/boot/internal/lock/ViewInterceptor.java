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
 * <p>
 * The bean is not a {@link HandlerInterceptor} itself, since an application may inject
 * its own by that type.
 */
public final class ViewInterceptor implements WebMvcConfigurer {

	private final LockContext context;

	public ViewInterceptor(LockContext context) {
		this.context = context;
	}

	@Override
	public void addInterceptors(InterceptorRegistry registry) {
		registry.addInterceptor(new HandlerInterceptor() {

			@Override
			public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
				ViewInterceptor.this.context.afterEntityManagerOpened();
				return true;
			}

		}).order(Ordered.LOWEST_PRECEDENCE);
	}

}
