package dev.kvserver.backup.s3.internal;

import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.s3.S3Location;

/** Lets {@link BackupLocation#of} parse locations in S3. */
public final class S3LocationProvider implements BackupLocation.Provider {

	@Override
	public String scheme() {
		return "s3";
	}

	@Override
	public BackupLocation parse(String text) {
		return S3Location.parse(text);
	}

}
