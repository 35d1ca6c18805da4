package com.example.failures;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Sessions beside shared caches, with the default limits for a heap of 256 MB. */
class SpaceControlTests {

	@Test
	void cacheValuesDoNotDisplaceSessions() {
		try (ConfigurableApplicationContext kiosk = Kiosk.start("kv.server.memory=128MB",
				"spring.cache.type=${shared.cache.type:}")) {
			SessionRepository<?> sessions = kiosk.getBean(SessionRepository.class);
			Cache cache = requireNonNull(kiosk.getBean(CacheManager.class).getCache("pictures"));
			List<String> carts = Stream.generate(() -> addCart(sessions)).limit(1_000).toList();

			IntStream.range(0, 600).forEach((key) -> cache.put(key, new byte[50_000]));

			assertThat(carts).allMatch((id) -> sessions.findById(id) != null);
			assertThat(sessions.findById(addCart(sessions))).isNotNull();
		}
	}

	private static <S extends Session> String addCart(SessionRepository<S> sessions) {
		S session = sessions.createSession();
		session.setAttribute("cart", new byte[20_000]);
		sessions.save(session);
		return session.getId();
	}

}
