package dev.kvserver.spring.boot.jdbc;

import java.security.Principal;

import jakarta.servlet.http.HttpSession;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application with sessions and a cache. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
@RestController
class Shop {

	static final String SECRET = "kv.encryption.secret=bXkgdGVzdHMgc2hhcmUgdGhpcyBvbmUgc2VjcmV0IDEyMw==";

	@GetMapping("/visits")
	String visit(HttpSession session, Principal user) {
		int visits = (session.getAttribute("visits") instanceof Integer before) ? before + 1 : 1;
		session.setAttribute("visits", visits);
		return user.getName() + " " + visits;
	}

	@Bean
	@ConditionalOnWebApplication
	SecurityFilterChain security(HttpSecurity http) {
		return http
			.authorizeHttpRequests(
					(requests) -> requests.requestMatchers("/visits").authenticated().anyRequest().permitAll())
			.httpBasic((basic) -> basic.securityContextRepository(new HttpSessionSecurityContextRepository()))
			.build();
	}

}
