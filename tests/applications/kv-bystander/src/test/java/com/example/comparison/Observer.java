package com.example.comparison;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

import com.example.parcels.Depot;
import com.example.parcels.ParcelApplication;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.verify;

/**
 * The main class of both JVMs. It runs the application on each database whose URL it is
 * given, and then a test of the application. It logs what it sees, in messages that begin
 * with the kind of the observation.
 */
final class Observer {

	static final String RESPONSE = "RESPONSE ";

	static final String BEAN = "BEAN ";

	static final String HOOK = "HOOK ";

	static final String TEST_PASSED = "The application's test has passed";

	/** Begins a statement that divides the database's log, before a part's name. */
	static final String MARKER = "select 1 -- ";

	static final String SHUTDOWN = "the shutdown";

	private static final Log logger = LogFactory.getLog(Observer.class);

	private Observer() {
	}

	static void main(String[] urls) throws Exception {
		for (String url : urls) {
			System.setProperty("spring.datasource.url", url);
			try (ConfigurableApplicationContext context = SpringApplication.run(ParcelApplication.class)) {
				logger.info(RESPONSE + "scheduled on " + context.getBean(Depot.class).awaitInventory());
				sendRequests(context);
				Infrastructure.beans(context).forEach((bean) -> logger.info(BEAN + bean));
				Infrastructure.hooks(context).forEach((hook) -> logger.info(HOOK + hook));
			}
		}
		runTest();
	}

	private static void sendRequests(ConfigurableApplicationContext context) throws IOException, InterruptedException {
		JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
		String server = "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");
		try (HttpClient client = HttpClient.newHttpClient()) {
			for (Request request : Request.ALL) {
				jdbc.execute(MARKER + request.name());
				HttpResponse<String> response = client.send(HttpRequest.newBuilder(URI.create(server + request.path()))
					.method(request.method(), BodyPublishers.noBody())
					.build(), BodyHandlers.ofString());
				logger.info(RESPONSE + request.name() + ": " + describe(response));
			}
		}
		jdbc.execute(MARKER + SHUTDOWN);
	}

	/** Leaves out the time of the response. */
	private static String describe(HttpResponse<String> response) {
		Map<String, Object> headers = new TreeMap<>(response.headers().map());
		headers.remove("date");
		return response.statusCode() + " " + headers + " "
				+ response.body().replaceFirst("\"timestamp\":\"[^\"]+\"", "");
	}

	/** Does what JUnit's extension for Spring would do. */
	private static void runTest() throws Exception {
		TestContextManager manager = new TestContextManager(WithMockedScheduler.class);
		WithMockedScheduler test = new WithMockedScheduler();
		manager.prepareTestInstance(test);
		verify(test.scheduler).scheduleAtFixedRate(any(), eq(Duration.ofDays(1)));
		manager.afterTestClass();
		logger.info(TEST_PASSED);
	}

	@SpringBootTest(classes = ParcelApplication.class, properties = "spring.jpa.hibernate.ddl-auto=none")
	@DirtiesContext
	static class WithMockedScheduler {

		@MockitoBean
		@SuppressWarnings("NullAway.Init") // set by Spring
		TaskScheduler scheduler;

	}

}
