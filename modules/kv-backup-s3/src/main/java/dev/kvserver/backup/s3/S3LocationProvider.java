package dev.kvserver.backup.s3;

import dev.kvserver.backup.BackupLocation;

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
