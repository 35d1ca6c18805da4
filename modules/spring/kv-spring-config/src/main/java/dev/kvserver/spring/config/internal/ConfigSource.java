package dev.kvserver.spring.config.internal;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.config.KvConfigProperties.Format;
import org.jspecify.annotations.Nullable;

/**
 * Keys with configuration of an application, or of one of its profiles.
 *
 * @param name the beginning of the keys, such as {@code config/orders}
 * @param profile the profile that the configuration is for, {@code null} for all
 * @param format the format of the configuration
 */
record ConfigSource(String name, @Nullable String profile, Format format) {

	/** Returns the prefix of the keys. No key of another source starts with it. */
	String prefix() {
		if (this.format == Format.FILES) {
			return this.name + ((this.profile != null) ? "-" + this.profile : "") + ".";
		}
		return this.name + ((this.profile != null) ? "," + this.profile : "") + "/";
	}

	/** Returns the entries that belong to this source. */
	List<KvEntry> select(List<KvEntry> entries) {
		ByteString prefix = ByteString.copyFromUtf8(prefix());
		return entries.stream().filter((entry) -> entry.key().startsWith(prefix)).toList();
	}

	RangeRequest read() {
		return Requests.prefix(ByteString.copyFromUtf8(prefix())).build();
	}

}
