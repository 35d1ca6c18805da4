package dev.kvserver.spring.cache;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.cache.CachingApplicationTests.Application;
import dev.kvserver.spring.cache.CachingApplicationTests.Library;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/** A test with its own namespace, whose changes the watch of the caches does not see. */
@SpringBootTest(classes = Application.class, properties = "kv.cache.max-staleness=5m")
@AutoConfigureTestKv(namespace = Namespace.PER_TEST)
class CachesInParallelTests {

	@Test
	void lockAfterAnEvictionKeepsTheOtherEntries(@Autowired Library library, @Autowired KvLocks locks)
			throws InterruptedException {
		library.book(1, () -> "cached");
		library.delete(2);
		locks.acquire("books").close();
		assertThat(library.book(1, () -> "loaded again")).isEqualTo("cached");
	}

}
