package dev.kvserver.server.internal.service.maintenance;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * A checksum of all buckets with their names, in order of names. The applied index is not
 * included, since it differs between members.
 */
final class StorageHash {

	private static final Map<String, Bucket> BUCKETS = new TreeMap<>(
			Map.of("alarm", Bucket.ALARM, "auth", Bucket.AUTH, "authRoles", Bucket.AUTH_ROLES, "authUsers",
					Bucket.AUTH_USERS, "key", Bucket.KEY, "lease", Bucket.LEASE, "members", Bucket.MEMBERS));

	private StorageHash() {
	}

	static int of(Storage storage) {
		CRC32C crc = new CRC32C();
		BUCKETS.forEach((name, bucket) -> {
			crc.update(name.getBytes(StandardCharsets.US_ASCII));
			try (Storage.Scan scan = storage.scan(bucket, new byte[0], null)) {
				while (scan.next()) {
					crc.update(scan.key());
					crc.update(scan.value());
				}
			}
		});
		return (int) crc.getValue();
	}

}
