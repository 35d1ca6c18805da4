package dev.kvserver.test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** How long the servers of the extension and of the rule live. */
class JUnitIT {

	private static final List<KvTestServer> used = new CopyOnWriteArrayList<>();

	@AfterAll
	static void allServersAreClosed() {
		assertThat(used).isNotEmpty()
			.allSatisfy((server) -> assertThatIllegalStateException().isThrownBy(server::revision));
	}

	/** Returns the revision of a write. */
	private static long write(KvTestServer server) {
		used.add(server);
		return server.put("a", "1");
	}

	@Test
	void rulesShareAServerOrStartOneForEachTest() {
		Result result = JUnitCore.runClasses(WithRules.class);
		assertThat(result.getFailures()).isEmpty();
		assertThat(WithRules.revisions).containsExactly("2 2 2", "3 4 2");
	}

	@Nested
	@ExtendWith(KvServerExtension.class)
	class OfTheClass {

		@RepeatedTest(2)
		void testsShareTheData(KvTestServer server, RepetitionInfo test) {
			assertThat(write(server)).isEqualTo(1L + test.getCurrentRepetition());
		}

	}

	@Nested
	class WithReset {

		@RegisterExtension
		static final KvServerExtension etcd = new KvServerExtension().resetBeforeEach();

		private static final String ENDPOINT = etcd.endpoint();

		@RepeatedTest(2)
		void testsShareAnEmptyServer() {
			assertThat(etcd.endpoint()).isEqualTo(ENDPOINT);
			assertThat(etcd.server().get("a")).isNull();
			write(etcd.server());
		}

	}

	@Nested
	class OfEachTest {

		@RegisterExtension
		final KvServerExtension etcd = new KvServerExtension();

		@RepeatedTest(2)
		void eachTestHasANewServer() {
			assertThat(write(this.etcd.server())).isEqualTo(2);
		}

	}

	public static class WithRules {

		@ClassRule
		public static final KvServerRule shared = new KvServerRule();

		@ClassRule
		@Rule
		public static final KvServerRule reset = new KvServerRule().resetBeforeEach();

		static final List<String> revisions = new ArrayList<>();

		@Rule
		public final KvServerRule own = new KvServerRule();

		@org.junit.Test
		public void first() {
			revisions.add(write(shared.server()) + " " + write(reset.server()) + " " + write(this.own.server()));
		}

		@org.junit.Test
		public void second() {
			first();
		}

	}

}
