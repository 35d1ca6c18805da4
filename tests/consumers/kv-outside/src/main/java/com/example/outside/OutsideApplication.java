package com.example.outside;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Has nothing but the embedded server. */
@SpringBootApplication
public class OutsideApplication {

	public static void main(String[] arguments) {
		SpringApplication.run(OutsideApplication.class, arguments);
	}

}
