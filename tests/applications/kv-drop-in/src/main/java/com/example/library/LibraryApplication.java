package com.example.library;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.web.SecurityFilterChain;

/** A web application whose dependencies decide where sessions and caches are. */
@SpringBootApplication
@EnableCaching
public class LibraryApplication {

	public static void main(String[] args) {
		SpringApplication.run(LibraryApplication.class, args);
	}

	@Bean
	SecurityFilterChain security(HttpSecurity http) {
		http.authorizeHttpRequests((requests) -> {
			requests.requestMatchers("/csrf", "/basket", "/error").permitAll();
			requests.requestMatchers("/staff/**").hasRole("STAFF");
			requests.anyRequest().authenticated();
		});
		return http.formLogin(Customizer.withDefaults()).build();
	}

	@Bean
	UserDetailsService users(PatronRepository patrons) {
		return (name) -> patrons.findById(name).orElseThrow(() -> new UsernameNotFoundException(name));
	}

}
