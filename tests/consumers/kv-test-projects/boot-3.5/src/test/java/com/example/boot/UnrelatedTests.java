package com.example.boot;

import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;

/** The dependency must not affect a test that does not use it. */
@SpringBootTest
class UnrelatedTests {

	@Test
	void contextLoads() {
	}

}
