package com.example.costs;

import java.security.Principal;
import java.util.concurrent.atomic.AtomicReference;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;

import dev.kvserver.spring.session.KvSessionRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The pages of {@link SessionCostTests}. */
@RestController
class VisitorController {

	final AtomicReference<String> afterLeaving = new AtomicReference<>("");

	private final KvSessionRepository sessions;

	VisitorController(KvSessionRepository sessions) {
		this.sessions = sessions;
	}

	@GetMapping("/visitor/name")
	String name(Principal user) {
		return user.getName();
	}

	@GetMapping("/visitor/leave")
	void leave(HttpSession session, HttpServletResponse response) throws Exception {
		response.flushBuffer();
		this.sessions.deleteById(session.getId());
		this.afterLeaving.set((this.sessions.findById(session.getId()) != null) ? "present" : "absent");
	}

}
