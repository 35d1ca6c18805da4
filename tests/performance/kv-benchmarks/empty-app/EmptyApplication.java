package dev.kvserver.empty;

import java.io.IOException;
import java.lang.management.ManagementFactory;

import dev.kvserver.spring.boot.data.KvTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;

/** Logs its numbers of classes and beans, and puts a value when it gets input. */
@SpringBootApplication
public class EmptyApplication {

	public static void main(String[] args) throws IOException {
		ApplicationContext context = SpringApplication.run(EmptyApplication.class, args);
		Logger logger = LoggerFactory.getLogger(EmptyApplication.class);
		logger.info("Counted {} {}", ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount(),
				context.getBeanDefinitionCount());
		if (System.in.read() >= 0) {
			context.getBean(KvTemplate.class).values("texts/", String.class).put("key", "value");
			logger.info("Written");
		}
	}

}
