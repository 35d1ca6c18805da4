package dev.kvserver.server;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.stream.Stream;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/** The disk of the machine, with a free space that a test determines. */
public final class SmallDisk {

	private final Disk disk = new FileDisk();

	private volatile long freeBytes = Long.MAX_VALUE;

	private volatile boolean exhausted;

	/** Sets whether the disk has no free space, and writes to its files fail. */
	public void setExhausted(boolean value) {
		setFull(value);
		this.exhausted = value;
	}

	/** Sets whether the disk reports that it has no free space. */
	public void setFull(boolean value) {
		setFreeBytes(value ? 0 : Long.MAX_VALUE);
	}

	/** Sets the free space. Only the files of received snapshots reduce it. */
	public void setFreeBytes(long value) {
		this.freeBytes = value;
	}

	/** Returns the free space of the server with a data directory. */
	public long freeBytes(Path dataDirectory) {
		Path snapshots = dataDirectory.resolve("snapshot");
		return Math.max(0,
				this.freeBytes - bytes(snapshots.resolve("receiving")) - bytes(snapshots.resolve("received")));
	}

	private static long bytes(Path directory) {
		File[] files = directory.toFile().listFiles();
		return (files != null) ? Stream.of(files).mapToLong(File::length).sum() : 0;
	}

	/** Opens a server with its data on this disk. */
	public KvServer open(KvServerOptions options) {
		Disk small = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] { Disk.class },
				(proxy, method, arguments) -> {
					if (method.getName().equals("usableBytes")) {
						return freeBytes(requireNonNull(options.store().dataDirectory()));
					}
					if (method.getName().equals("synced")) {
						return proxy;
					}
					Object result = invoke(this.disk, method, arguments);
					return (result instanceof DiskFile file) ? limited(file) : result;
				});
		return KvServer.open(options, new DiskOptions(small, DiskOptions.DEFAULT.segmentBytes()));
	}

	private DiskFile limited(DiskFile file) {
		return (DiskFile) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] { DiskFile.class },
				(proxy, method, arguments) -> {
					if (this.exhausted && method.getName().equals("write")) {
						throw new StorageException("cannot write", new IOException("No space left on device"));
					}
					return invoke(file, method, arguments);
				});
	}

	private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
		try {
			return method.invoke(target, arguments);
		}
		catch (InvocationTargetException ex) {
			throw ex.getCause();
		}
	}

}
