package com.example.alone;

import dev.kvserver.client.KvClient;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts an application, and writes with its client. */
@SpringBootApplication
public class SpringProgram {

	public static void main(String[] arguments) throws Exception {
		try (ConfigurableApplicationContext context = SpringApplication.run(SpringProgram.class, arguments)) {
			context.getBean(KvClient.class).put("key", "value");
		}
	}

}
