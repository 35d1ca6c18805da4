package com.example.failures;

import java.util.function.IntFunction;

import dev.kvserver.testing.TcpProxy;
import org.junit.jupiter.api.AfterAll;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** The first instance reaches its store through a proxy, which has the faults. */
abstract class ProxiedFailureContract extends FailureContract {

	private static TcpProxy proxy;

	private static ConfigurableApplicationContext first;

	private static ConfigurableApplicationContext second;

	static void start(int port, IntFunction<ConfigurableApplicationContext> instanceForPort) {
		proxy = new TcpProxy(port);
		first = instanceForPort.apply(proxy.port());
		second = instanceForPort.apply(port);
	}

	@AfterAll
	static void stop() {
		first.close();
		second.close();
		proxy.close();
	}

	@Override
	ApplicationContext first() {
		return first;
	}

	@Override
	ApplicationContext second() {
		return second;
	}

	@Override
	void freeze() {
		proxy.hold();
	}

	@Override
	void failOver() {
		proxy.cut();
	}

	@Override
	void heal() {
		proxy.release();
	}

}
