package com.example.costs;

import java.security.Principal;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The page of {@link SessionCostTests}. */
@RestController
class VisitorController {

	@GetMapping("/visitor/name")
	String name(Principal user) {
		return user.getName();
	}

}
