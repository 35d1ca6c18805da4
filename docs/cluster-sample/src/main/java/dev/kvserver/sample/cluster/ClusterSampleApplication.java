package dev.kvserver.sample.cluster;

import dev.kvserver.sample.SampleApplication;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * Starts one instance, with the beans of the sample and those of this package.
 */
@SpringBootApplication(scanBasePackageClasses = SampleApplication.class)
public class ClusterSampleApplication {

	/**
	 * Entry point of the executable jar.
	 * @param args Spring Boot's command line arguments
	 */
	public static void main(String[] args) {
		SpringApplication.run(ClusterSampleApplication.class, args);
	}

}
