package dev.kvserver.spring.boot.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.PropertyMapping;

/**
 * Provides a test with its own server instead of the one that the application configures:
 * in memory, without a port, with a clock that only the test advances, and empty before
 * each test method. A {@link TestKv} bean controls the server.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
@PropertyMapping("kv.test")
public @interface AutoConfigureTestKv {

	/**
	 * The number of servers. Several servers form a cluster, which requires the
	 * dependency {@code kv-server-raft}. With a cluster, a {@link KvTestCluster} bean
	 * replaces {@link TestKv}. The application has no embedded server, and its clients
	 * connect to all members. The cluster uses the system clock, and {@code transport},
	 * {@code clock} and {@code namespace} have no effect. Each test method starts with
	 * all members running and connected, regardless of {@code reset}.
	 * @return the number of servers
	 */
	int members() default 1;

	/**
	 * How clients can connect to the server.
	 * @return the transport
	 */
	Transport transport() default Transport.IN_PROCESS;

	/**
	 * When the server is reset. A store that the application keeps in a directory, a
	 * database, a cluster or backups is never erased automatically: such a test fails,
	 * unless this is {@link Reset#NEVER NEVER}.
	 * @return the time of the reset
	 */
	Reset reset() default Reset.BEFORE_EACH;

	/**
	 * The clock for leases, elections and tokens.
	 * @return the clock
	 */
	ClockType clock() default ClockType.VIRTUAL;

	/**
	 * Which configuration of the application is replaced.
	 * @return the configuration to replace
	 */
	Replace replace() default Replace.ANY;

	/**
	 * Which keys are visible to a test method.
	 * @return the namespace
	 */
	Namespace namespace() default Namespace.SHARED;

	/** How clients can connect to the server. */
	enum Transport {

		/** Only from the same context. */
		IN_PROCESS,

		/** From the same context, and on a free port of the loopback interface. */
		RANDOM_PORT

	}

	/** When the server is reset. */
	enum Reset {

		/** Before each test method, and before its {@code @BeforeEach} methods. */
		BEFORE_EACH,

		/**
		 * Before the first test method of a class, and its {@code @BeforeAll} methods.
		 */
		BEFORE_CLASS,

		/** Only by {@link TestKv#reset()}. */
		NEVER

	}

	/** The clock of the server. */
	enum ClockType {

		/** Only advanced by {@link TestKv#advance(java.time.Duration)}. */
		VIRTUAL,

		/** The time of the system. */
		SYSTEM

	}

	/** Which configuration of the application is replaced. */
	enum Replace {

		/**
		 * The data directory, the addresses of the server, whether it is started, and the
		 * connection details of clients, which use the test server.
		 */
		ANY,

		/**
		 * Nothing: the server and the clients are those that the application configures.
		 */
		NONE

	}

	/** Which keys are visible to a test method. */
	enum Namespace {

		/** All keys. */
		SHARED,

		/**
		 * Only the keys of the test method: keys that the test's thread writes are stored
		 * with a prefix, which is removed when the thread reads them. So methods can run
		 * in parallel on one server. The namespace also applies to watches, leases and
		 * futures that the thread requests from a client. Other threads see all keys with
		 * their prefixes.
		 */
		PER_TEST

	}

}
