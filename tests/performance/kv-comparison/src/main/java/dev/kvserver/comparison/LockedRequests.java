package dev.kvserver.comparison;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.lock.KvRequestLock;

import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.MockServletContext;

/** Calls a {@link KvRequestLock} as Spring MVC does, around an empty handler. */
final class LockedRequests {

	private final MockServletContext servlets = new MockServletContext();

	private final KvRequestLock lock;

	LockedRequests(KvLocks locks) {
		this.lock = new KvRequestLock(locks, "/owners/{name}/**", "owners/{name}", String.class);
	}

	void send(String name) {
		MockHttpServletRequest request = new MockHttpServletRequest(this.servlets, "POST", "/owners/" + name + "/edit");
		MockHttpServletResponse response = new MockHttpServletResponse();
		this.lock.preHandle(request, response, this);
		this.lock.postHandle(request, response, this, null);
		this.lock.afterCompletion(request, response, this, null);
	}

}
