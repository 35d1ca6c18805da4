package dev.kvserver.sample.cluster;

import jakarta.servlet.http.HttpSession;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Counts the requests of a visitor in the HTTP session. The dependency on
 * {@code kv-spring-session} keeps sessions in the store, so all instances share the
 * count.
 */
@RestController
class VisitController {

	@GetMapping("/api/visits")
	Visits visit(HttpSession session) {
		int visits = (session.getAttribute("visits") instanceof Integer before) ? before + 1 : 1;
		session.setAttribute("visits", visits);
		return new Visits(visits);
	}

	record Visits(int visits) {
	}

}
