package dev.kvserver.test.internal.server;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.StoreReset;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.test.internal.ServerControls;
import dev.kvserver.test.internal.TestServerSettings;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/** The server of a test. Thread-safe: its controls run one at a time. */
public final class IsolatedServer implements ServerControls {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final InjectedFailures failures = new InjectedFailures();

	private final MovableClock clock;

	private final @Nullable GeneratedCertificate certificate;

	private final String endpoint;

	/**
	 * Set to {@code null} on close, so that a test's static field does not retain the
	 * data.
	 */
	private @Nullable KvServer server;

	private boolean listening;

	/** Starts the server. Called by the class loader. */
	public IsolatedServer(TestServerSettings settings) throws IOException {
		this.clock = new MovableClock(!settings.virtualClock());
		this.certificate = settings.selfSigned() ? new GeneratedCertificate() : null;
		try {
			this.server = KvServer.open(TestServerOptions.of(settings, this.certificate, this.clock));
			resume();
			this.endpoint = endpointOf(running());
		}
		catch (RuntimeException ex) {
			close();
			throw ex;
		}
	}

	private static String endpointOf(KvServer server) {
		PortOptions port = server.options().port();
		boolean tls = port.acceptsTls(port.listenAddresses(PortAddress.Serves.ALL).get(0));
		InetAddress address = port.addresses().get(0).getAddress();
		String host = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
		// Test certificates are more often issued for "localhost" than for 127.0.0.1.
		String name = (tls && host.equals("127.0.0.1")) ? "localhost" : host;
		return (tls ? "https://" : "http://") + NetUtil.toSocketAddressString(name, server.port());
	}

	private KvServer running() {
		if (this.server == null) {
			throw new IllegalStateException("The test server is closed");
		}
		return this.server;
	}

	@Override
	public String endpoint() {
		return this.endpoint;
	}

	@Override
	public Path certificateFile() {
		if (this.certificate == null) {
			throw new IllegalStateException("No certificate was generated. Call tls() of the builder");
		}
		return this.certificate.file();
	}

	@Override
	public synchronized void reset() {
		this.failures.clear();
		StoreReset.run(running().store(), List.of(ServerInternals.of(running()).controls()));
		resume();
	}

	@Override
	public synchronized long put(String key, String value) {
		return running().store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	@Override
	public synchronized @Nullable String get(String key) {
		ByteString value = running().store().get(key, TIMEOUT);
		return (value != null) ? value.toStringUtf8() : null;
	}

	@Override
	public synchronized long revision() {
		return running().status().revision();
	}

	@Override
	public synchronized void advance(Duration time) {
		ServerInternals.of(running()).controls().settle(TIMEOUT);
		this.clock.advance(time);
		ServerInternals.of(running()).controls().settle(TIMEOUT);
	}

	@Override
	public synchronized void failNext(String method, String error) {
		running();
		this.failures.add(method, error);
	}

	@Override
	public synchronized void dropConnections() {
		ServerInternals.of(running()).controls().cutConnections();
	}

	@Override
	public synchronized long compactNow() {
		long revision = revision();
		StoreReset.compact(running().store(), revision);
		return revision;
	}

	@Override
	public synchronized void pause() {
		running().stopListening();
		this.listening = false;
	}

	@Override
	public synchronized void resume() {
		KvServer current = running();
		if (this.listening) {
			return;
		}
		try {
			current.listen(KvServerExtensions.builder().interceptors(List.of(this.failures)).build());
			this.listening = true;
		}
		catch (TlsException ex) {
			throw new IllegalArgumentException("tls: " + ex.getMessage(), ex);
		}
		catch (PortException ex) {
			throw new IllegalStateException("port: " + ex.getMessage(), ex);
		}
	}

	@Override
	public synchronized void close() {
		if (this.server != null) {
			this.server.close();
			this.server = null;
		}
		if (this.certificate != null) {
			this.certificate.delete();
		}
	}

}
