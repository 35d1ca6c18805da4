package dev.kvserver.statefulset;

import java.io.IOException;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;

import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.session.KvSessionAutoConfiguration;

/** Adds a web server with sessions, a counter and a leader's job to the application. */
@EnableScheduling
@Import({ PodApplication.class, LeaderJob.class })
@ImportAutoConfiguration({ TomcatServletWebServerAutoConfiguration.class, SessionAutoConfiguration.class,
		KvSessionAutoConfiguration.class, KvCoordinationAutoConfiguration.class })
final class WebApplication {

	static final int PORT = 8080;

	public static void main(String[] arguments) throws IOException {
		PodApplication.run(WebApplication.class, WebApplicationType.SERVLET);
	}

	@Bean
	Pages pages(KvCounters counters) {
		return new Pages(counters);
	}

	/** A plain servlet, since Spring MVC would prolong each start. */
	static final class Pages extends HttpServlet {

		private static final long serialVersionUID = 1;

		private final transient KvCounters counters;

		Pages(KvCounters counters) {
			this.counters = counters;
		}

		@Override
		protected void doPost(HttpServletRequest request, HttpServletResponse response) throws IOException {
			HttpSession session = request.getSession(request.getRequestURI().equals("/login"));
			if (session == null) {
				response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
				return;
			}
			long visits = (session.getAttribute("visits") instanceof Long before) ? before + 1 : 1;
			session.setAttribute("visits", visits);
			response.getWriter().print(visits + " " + this.counters.counter("visits").incrementAndGet());
		}

	}

}
