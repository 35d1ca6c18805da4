package dev.kvserver.clientonly;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import jakarta.servlet.http.HttpSession;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import dev.kvserver.spring.boot.listener.KvListener;

/** A web application with a session, a cache and a listener. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
@RestController
class ShopApplication {

	private final List<String> orders = new CopyOnWriteArrayList<>();

	@GetMapping("/visits")
	int visit(HttpSession session) {
		int visits = (session.getAttribute("visits") instanceof Integer before) ? before + 1 : 1;
		session.setAttribute("visits", visits);
		return visits;
	}

	@GetMapping("/offer")
	@Cacheable("offers")
	public String offer() {
		return UUID.randomUUID().toString();
	}

	@KvListener(prefix = "orders/")
	void ordered(String item) {
		this.orders.add(item);
	}

	List<String> orders() {
		return this.orders;
	}

}
