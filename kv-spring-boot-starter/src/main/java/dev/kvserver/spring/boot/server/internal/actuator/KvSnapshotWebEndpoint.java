package dev.kvserver.spring.boot.server.internal.actuator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;

import dev.kvserver.server.KvServer;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.InputStreamResource;
import org.springframework.core.io.Resource;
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
	 * @return the content, which can be read once; status 429 while another snapshot is
	 * being created, and 503 with the reason if this replica has no current data
	 * @throws IOException if the snapshot cannot be written
	 */
	@ReadOperation
	public WebEndpointResponse<Resource> snapshot() throws IOException {
		this.requestCheck.run();
		if (!this.oneAtATime.tryLock()) {
			return new WebEndpointResponse<>(WebEndpointResponse.STATUS_TOO_MANY_REQUESTS);
		}
		try {
			return new WebEndpointResponse<>(save());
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

	/**
	 * Returns a stream, since Spring would serve ranges of a file, and a resumed download
	 * would join parts of different snapshots. The file is also deleted if the response
	 * is never written.
	 */
	private Resource save() throws IOException {
		Path file = this.temporary.resolve("kv-snapshot-" + UUID.randomUUID() + ".db");
		this.server.saveSnapshot(file);
		return new InputStreamResource(Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE));
	}

}
