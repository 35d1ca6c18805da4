package dev.kvserver.spring.boot.internal.connection;

import java.lang.ref.WeakReference;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * SSL context for a bundle that can change. New connections use the current content of
 * the bundle; open connections are not affected. An invalid update is ignored.
 */
final class ReloadingSslContext extends SslContext {

	private static final Log logger = LogFactory.getLog(ReloadingSslContext.class);

	private final String bundle;

	private volatile SslContext current;

	private ReloadingSslContext(String bundle, SslContext current) {
		this.bundle = bundle;
		this.current = current;
	}

	/**
	 * Creates a context that is updated with a bundle. Update handlers cannot be removed,
	 * so the handler only has a weak reference, and closed clients can be garbage
	 * collected.
	 */
	static SslContext of(String name, SslBundles bundles) {
		ReloadingSslContext context = new ReloadingSslContext(name, ClientTls.context(bundles.getBundle(name)));
		WeakReference<ReloadingSslContext> used = new WeakReference<>(context);
		bundles.addBundleUpdateHandler(name, (updated) -> {
			ReloadingSslContext user = used.get();
			if (user != null) {
				user.reload(updated);
			}
		});
		return context;
	}

	private void reload(SslBundle updated) {
		try {
			this.current = ClientTls.context(updated);
		}
		catch (IllegalStateException ex) {
			logger.warn("The SSL bundle '" + this.bundle + "' has changed but cannot be used. "
					+ "The KV client continues to use the previous one: " + ClientTls.innermost(ex));
		}
	}

	@Override
	public boolean isClient() {
		return true;
	}

	@Override
	public List<String> cipherSuites() {
		return this.current.cipherSuites();
	}

	@Override
	@SuppressWarnings("deprecation") // required by the superclass
	public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
		return this.current.applicationProtocolNegotiator();
	}

	@Override
	public SSLEngine newEngine(ByteBufAllocator allocator) {
		return this.current.newEngine(allocator);
	}

	@Override
	public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
		return this.current.newEngine(allocator, peerHost, peerPort);
	}

	@Override
	public SSLSessionContext sessionContext() {
		return this.current.sessionContext();
	}

}
