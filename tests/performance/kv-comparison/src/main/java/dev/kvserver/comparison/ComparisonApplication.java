package dev.kvserver.comparison;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * An instance of the application. The profile {@code kv}, {@code redis},
 * {@code hazelcast} or {@code jdbc} selects the product. It reads commands from its
 * input, each with a time in nanoseconds, and responds with a line of numbers.
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableCaching
public final class ComparisonApplication {

	/** Starts each response. */
	static final String RESPONSE = "=";

	private ComparisonApplication() {
	}

	/** Has no database, whose time would hide that of a cache hit. */
	@Bean
	static PlatformTransactionManager transactionManager() {
		return new PseudoTransactionManager();
	}

	public static void main(String[] args) {
		try {
			ApplicationContext context = SpringApplication.run(ComparisonApplication.class, args);
			BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
			for (String line = input.readLine(); line != null; line = input.readLine()) {
				int space = line.lastIndexOf(' ');
				List<Long> numbers = run(context, line.substring(0, space), Long.parseLong(line.substring(space + 1)));
				System.out.println(RESPONSE + numbers.stream().map(String::valueOf).collect(Collectors.joining(" ")));
			}
		}
		catch (Exception ex) {
			ex.printStackTrace(System.err);
		}
		finally {
			System.exit(0);
		}
	}

	private static List<Long> run(ApplicationContext context, String command, long nanos) throws Exception {
		Consistency consistency = context.getBean(Consistency.class);
		Workloads workloads = context.getBean(Workloads.class);
		String[] words = command.split(" ", 2);
		return switch (words[0]) {
			case "leads" -> List.of(context.getBean(Backend.class).isLeader() ? 1L : 0L);
			case "start" -> workloads.start();
			case "prepare" -> List.of(workloads.prepare(Row.valueOf(words[1])));
			case "run" -> workloads.run(Work.parse(words[1]), nanos).numbers();
			case "visitors" -> List.of(context.getBean(Visitors.class).run(words[1]));
			case "total" -> List.of(workloads.total(Row.valueOf(words[1])));
			case "hold" -> {
				context.getBean(Backend.class).acquire("held");
				yield List.of();
			}
			case "observe" -> consistency.observe(nanos);
			case "write-and-evict" -> {
				Future<List<Long>> evictions = Load.start(() -> consistency.evict(nanos));
				List<Long> writes = consistency.write(nanos);
				evictions.get();
				yield writes;
			}
			default -> throw new IllegalArgumentException("Unknown command: " + command);
		};
	}

}
