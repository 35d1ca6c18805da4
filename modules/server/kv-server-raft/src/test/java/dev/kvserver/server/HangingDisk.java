package dev.kvserver.server;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.options.KvServerOptions;

/** The disk of the machine, whose syncs a test can block. */
public final class HangingDisk {

	private volatile CompletableFuture<Boolean> returned = CompletableFuture.completedFuture(true);

	private final Disk disk = blocking(Disk.class, new FileDisk());

	/** Blocks all syncs from now on. */
	public void hang() {
		this.returned = new CompletableFuture<>();
	}

	/** Lets the syncs continue. */
	public void resume() {
		this.returned.complete(true);
	}

	public Disk disk() {
		return this.disk;
	}

	/** Opens a server with its data on this disk. */
	public KvServer open(KvServerOptions options) {
		return KvServer.open(options, new DiskOptions(this.disk, DiskOptions.DEFAULT.segmentBytes()));
	}

	private <T> T blocking(Class<T> type, T real) {
		return type
			.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, (proxy, method, arguments) -> {
				if (method.getName().equals("synced")) {
					return proxy;
				}
				if (method.getName().equals("force")) {
					this.returned.join();
				}
				try {
					Object result = method.invoke(real, arguments);
					return (result instanceof DiskFile file) ? blocking(DiskFile.class, file) : result;
				}
				catch (InvocationTargetException ex) {
					throw ex.getCause();
				}
			}));
	}

}
