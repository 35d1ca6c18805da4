package com.example.clinic;

import java.util.List;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.lock.KvRequestLock;
import jakarta.persistence.EntityManager;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** Spring loads the entities for its controllers, which know nothing of locks. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
class Clinic {

	@Bean
	MappedInterceptor ownerLock(KvLocks locks) {
		HttpMethod[] reads = { HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS };
		return new MappedInterceptor(null, null, null, reads,
				new KvRequestLock(locks, "/owners/{ownerId}/**", "owners/{ownerId}", Long.class), null);
	}

	/** The class path of these tests has Spring Security. */
	@Bean
	SecurityFilterChain open(HttpSecurity http) {
		return http.csrf(AbstractHttpConfigurer::disable).build();
	}

	interface Owners extends JpaRepository<Owner, Long> {

	}

	@Controller
	static class VisitController {

		private final Owners owners;

		VisitController(Owners owners) {
			this.owners = owners;
		}

		@ModelAttribute("owner")
		Owner load(@PathVariable long ownerId) {
			return this.owners.findById(ownerId).orElseThrow();
		}

		@PostMapping("/owners/{ownerId}/visits/new")
		String addVisit(@ModelAttribute Owner owner, @RequestParam String description) {
			owner.visits.add(description);
			this.owners.save(owner);
			return "redirect:/owners/{ownerId}";
		}

	}

	@RestController
	static class OwnerController {

		private final Owners owners;

		private final EntityManager entities;

		OwnerController(Owners owners, EntityManager entities) {
			this.owners = owners;
			this.entities = entities;
		}

		@PostMapping("/owners/new")
		long create() {
			return this.owners.save(new Owner()).id;
		}

		@GetMapping("/owners/{id}")
		List<String> visits(@PathVariable("id") Owner owner) {
			return owner.visits;
		}

		@PostMapping("/owners/{id}/emergencies")
		void addEmergency(@PathVariable("id") Owner owner, @RequestParam String description) {
			owner.visits.add(description);
			this.owners.save(owner);
		}

		/** Shows what a read without a transaction would do. */
		@RequestMapping("/owners/{id}/cache-mode")
		String cacheMode() {
			return this.entities.getCacheRetrieveMode().name();
		}

	}

}
