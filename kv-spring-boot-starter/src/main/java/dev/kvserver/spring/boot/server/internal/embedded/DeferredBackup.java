package dev.kvserver.spring.boot.server.internal.embedded;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.report.KvBackupStatus;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Defers the backups of a {@link DefaultBootstrapServer}. No backup is written until the
 * application context has confirmed the backup settings. Until then, a profile-specific
 * file can still specify another location or other keys. The server cannot simply be
 * opened without backups, since it would discard the changes that it has retained for
 * archiving.
 * <p>
 * Thread-safe. Each object belongs to one server, so equality is by identity.
 */
final class DeferredBackup implements BackupDriver, BackupDriver.Running {

	private static final Log logger = LogFactory.getLog(DeferredBackup.class);

	private static final KvBackupStatus WAITING = new Reports.KvBackupStatus("", false, "", 0, Duration.ZERO, null,
			null, 0, List.of());

	private final BackupDriver backup;

	/** Guarded by this. */
	private boolean confirmed;

	/** The member whose backups are waiting for {@link #confirm()}. Guarded by this. */
	private @Nullable BackupSource waiting;

	private volatile @Nullable Running running;

	private volatile String restored = "";

	DeferredBackup(KvBackup backup) {
		this.backup = BackupDriver.of(backup);
	}

	@Override
	public boolean restoresIfEmpty() {
		return this.backup.restoresIfEmpty();
	}

	@Override
	public boolean readOnly() {
		return this.backup.readOnly();
	}

	@Override
	public List<TimelineHead> heads() {
		return this.backup.heads();
	}

	@Override
	public void probe(BackupOwner asking) {
		this.backup.probe(asking);
	}

	@Override
	public @Nullable Fetched fetch(BackupOwner owner) {
		Fetched fetched = this.backup.fetch(owner);
		this.restored = (fetched != null) ? fetched.state() : "";
		return fetched;
	}

	@Override
	public synchronized Running start(BackupSource source) {
		if (this.confirmed) {
			return this.backup.start(source);
		}
		this.waiting = source;
		return this;
	}

	/** Lets the backups begin. */
	synchronized void confirm() {
		this.confirmed = true;
		if (this.waiting != null) {
			if (this.waiting.restoredFrom() != null) {
				// Log the restore again, since Spring Boot has discarded the early log
				// messages.
				logger.error("There was no data, so the timeline " + this.waiting.restoredFrom()
						+ " was restored from the backups, up to " + this.restored + ". Later writes are lost");
			}
			this.running = this.backup.start(this.waiting);
			this.waiting = null;
		}
	}

	@Override
	public KvBackupStatus status() {
		Running started = this.running;
		return (started != null) ? started.status() : WAITING;
	}

	@Override
	public CompletableFuture<KvBackupStatus> backUp() {
		Running started = this.running;
		return (started != null) ? started.backUp()
				: CompletableFuture.failedFuture(new IllegalStateException("The application is still starting"));
	}

	@Override
	public synchronized void close() {
		Running started = this.running;
		this.waiting = null;
		this.running = null;
		if (started != null) {
			started.close();
		}
	}

}
