package dev.kvserver.spring.boot.server.internal.actuator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

import dev.kvserver.server.KvServer;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.MimeTypeUtils;

/**
 * The endpoint {@code kvsnapshot}, which returns a snapshot for etcd's tools. It is
 * created in the temporary directory and verified before the response begins. Like the
 * files of {@code etcdctl snapshot save}, it ends with its SHA-256 checksum.
 */
@WebEndpoint(id = "kvsnapshot", defaultAccess = Access.NONE)
public final class KvSnapshotWebEndpoint {

	private final KvServer server;

	/** Throws if the current request is refused. */
	private final Runnable requestCheck;

	private final Path temporary;

	/** Limits the disk space: a snapshot is as large as the data. */
	private final ReentrantLock oneAtATime = new ReentrantLock();

	public KvSnapshotWebEndpoint(KvServer server, Runnable requestCheck) {
		this(server, requestCheck, Path.of(System.getProperty("java.io.tmpdir")));
	}

	KvSnapshotWebEndpoint(KvServer server, Runnable requestCheck, Path temporary) {
		this.server = server;
		this.requestCheck = requestCheck;
		this.temporary = temporary;
	}

	/**
	 * Creates a snapshot. Blocks until it is complete and verified.
	 * @return the file, which is deleted after it was read; status 429 while another
	 * snapshot is being created, and 503 with the reason if this replica has no current
	 * data
	 * @throws IOException if the snapshot cannot be written
	 */
	@ReadOperation
	public WebEndpointResponse<Resource> snapshot() throws IOException {
		this.requestCheck.run();
		if (!this.oneAtATime.tryLock()) {
			return new WebEndpointResponse<>(WebEndpointResponse.STATUS_TOO_MANY_REQUESTS);
		}
		try {
			return new WebEndpointResponse<>(save(Files.createTempDirectory(this.temporary, "kv-snapshot")));
		}
		catch (IllegalStateException ex) {
			String reason = ex.getMessage() + ". Request the snapshot from a healthy member of the cluster.\n";
			return new WebEndpointResponse<>(new ByteArrayResource(reason.getBytes(StandardCharsets.UTF_8)),
					WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, MimeTypeUtils.TEXT_PLAIN);
		}
		finally {
			this.oneAtATime.unlock();
		}
	}

	private Resource save(Path directory) throws IOException {
		boolean saved = false;
		try {
			Path file = directory.resolve("snapshot.db");
			this.server.saveSnapshot(file);
			saved = true;
			return new TemporaryFileResource(file);
		}
		finally {
			if (!saved) {
				FileSystemUtils.deleteRecursively(directory);
			}
		}
	}

}
