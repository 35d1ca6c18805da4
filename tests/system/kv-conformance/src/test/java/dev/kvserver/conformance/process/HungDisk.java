package dev.kvserver.conformance.process;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;

/**
 * Blocks each thread of another JVM that syncs a file, until it is closed. It is a
 * debugger with a breakpoint in the JDK, so it needs neither privileges nor a hook in the
 * server. The syncs of RocksDB are native, and continue.
 */
public final class HungDisk implements AutoCloseable {

	private static final int PORT = 2381;

	private static final long MAX_SYNC_MILLIS = 60_000;

	private final VirtualMachine target;

	/** Attaches to a JVM that was started with {@link #option}. */
	HungDisk(String host) {
		AttachingConnector connector = Bootstrap.virtualMachineManager()
			.attachingConnectors()
			.stream()
			.filter((found) -> found.name().equals("com.sun.jdi.SocketAttach"))
			.findFirst()
			.orElseThrow();
		Map<String, Connector.Argument> arguments = connector.defaultArguments();
		Objects.requireNonNull(arguments.get("hostname")).setValue(host);
		Objects.requireNonNull(arguments.get("port")).setValue(Integer.toString(PORT));
		try {
			this.target = connector.attach(arguments);
		}
		catch (IOException | IllegalConnectorArgumentsException ex) {
			throw new IllegalStateException("No debugger can attach to " + host, ex);
		}
		Method force = this.target.classesByName("sun.nio.ch.FileChannelImpl").get(0).methodsByName("force").get(0);
		BreakpointRequest breakpoint = this.target.eventRequestManager().createBreakpointRequest(force.location());
		breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
		breakpoint.enable();
	}

	/** Returns the option with which a JVM waits for a debugger at its own address. */
	static String option(String host) {
		return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=" + host + ":" + PORT;
	}

	/** Blocks until a thread hangs in a sync. */
	public void awaitSync() {
		try {
			EventSet events;
			do {
				events = this.target.eventQueue().remove(MAX_SYNC_MILLIS);
				if (events == null) {
					throw new AssertionError("The member does not sync any file");
				}
			}
			while (events.stream().noneMatch(BreakpointEvent.class::isInstance));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public void close() {
		this.target.dispose();
	}

}
