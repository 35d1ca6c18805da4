package dev.kvserver.server;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;

/** Writes files of etcd's write-ahead log. */
final class EtcdLogWriter {

	private static final int METADATA = 1;

	private static final int ENTRY = 2;

	private static final int CHECKSUM = 4;

	private final CRC32C checksum = new CRC32C();

	private ByteArrayOutputStream file = new ByteArrayOutputStream();

	EtcdLogWriter() {
		begin();
	}

	private void begin() {
		write(CHECKSUM, ByteString.EMPTY);
		write(METADATA,
				UnknownFieldSet.newBuilder().addField(1, number(1)).addField(2, number(2)).build().toByteString());
	}

	void put(long index, String key, String value) {
		ByteString request = InternalRaftRequest.newBuilder()
			.setHeader(RequestHeader.newBuilder().setID(index))
			.setPut(PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(key))
				.setValue(ByteString.copyFromUtf8(value))
				.setUnknownFields(UnknownFieldsInFilesTests.UNKNOWN))
			.build()
			.toByteString();
		write(ENTRY,
				UnknownFieldSet.newBuilder()
					.addField(1, number(0))
					.addField(2, number(2))
					.addField(3, number(index))
					.addField(4, bytes(request))
					.build()
					.toByteString());
	}

	private void write(int type, ByteString data) {
		this.checksum.update(data.asReadOnlyByteBuffer());
		byte[] record = UnknownFieldSet.newBuilder()
			.addField(1, number(type))
			.addField(2, number(this.checksum.getValue()))
			.addField(3, bytes(data))
			.build()
			.toByteArray();
		int padding = -record.length & 7;
		long length = record.length | ((padding == 0) ? 0 : (0x80L | padding) << 56);
		this.file.writeBytes(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(length).array());
		this.file.writeBytes(record);
		this.file.writeBytes(new byte[padding]);
	}

	private static Field number(long value) {
		return Field.newBuilder().addVarint(value).build();
	}

	private static Field bytes(ByteString value) {
		return Field.newBuilder().addLengthDelimited(value).build();
	}

	/** Returns a file with everything since the last call, and free space at its end. */
	byte[] finish() {
		this.file.writeBytes(new byte[4096]);
		byte[] written = this.file.toByteArray();
		this.file = new ByteArrayOutputStream();
		begin();
		return written;
	}

}
