package dev.kvserver.client.internal.update;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the function of an update or a transaction from causing its own conflict. If it
 * changed a key that it has read, it would be called again, and would repeat that write
 * until its timeout. The checks throw an {@link IllegalStateException} instead. They see
 * the calls of one client on the thread of the function. Thread-safe.
 */
public final class NestedWrites {

	private final ScopedValue<Scope> current = ScopedValue.newInstance();

	/**
	 * Calls a function of the application.
	 * @param read the keys that it has read; the set may grow during the call
	 */
	public <T extends @Nullable Object> T call(Set<ByteString> read, Supplier<T> function) {
		return ScopedValue.where(this.current, new Scope(read, new ArrayList<>(), innermost())).call(function::get);
	}

	private @Nullable Scope innermost() {
		return this.current.isBound() ? this.current.get() : null;
	}

	/** Rejects a write to a key that a running function has read. */
	public void checkWrite(ByteString key) {
		checkWrite(key, ByteString.EMPTY);
	}

	/**
	 * Like {@link #checkWrite(ByteString)}, for a range. The end has the same meaning as
	 * {@code range_end} in etcd's requests.
	 */
	public void checkWrite(ByteString key, ByteString end) {
		for (Scope scope = innermost(); scope != null; scope = scope.outer()) {
			Range range = new Range(key, end);
			for (ByteString read : scope.read()) {
				if (range.contains(read)) {
					throw refusal(read);
				}
			}
			if (!scope.read().isEmpty()) {
				scope.written().add(range);
			}
		}
	}

	/** Checks the writes in all branches of a transaction. */
	public void checkWrites(TxnRequest request) {
		if (this.current.isBound()) {
			request.getSuccessList().forEach(this::check);
			request.getFailureList().forEach(this::check);
		}
	}

	private void check(RequestOp operation) {
		if (operation.hasRequestPut()) {
			checkWrite(operation.getRequestPut().getKey());
		}
		else if (operation.hasRequestDeleteRange()) {
			checkWrite(operation.getRequestDeleteRange().getKey(), operation.getRequestDeleteRange().getRangeEnd());
		}
		else if (operation.hasRequestTxn()) {
			checkWrites(operation.getRequestTxn());
		}
	}

	/**
	 * Rejects a read of a key that the innermost function has written since its first
	 * read. A transaction would get the earlier value, which is a conflict, too.
	 */
	public void checkRead(ByteString key) {
		Scope scope = innermost();
		if (scope != null && scope.written().stream().anyMatch((range) -> range.contains(key))) {
			throw refusal(key);
		}
	}

	/** Returns the exception for a nested write of a key. */
	public static IllegalStateException refusal(ByteString key) {
		return new IllegalStateException("The function of an update or a transaction reads " + Text.quote(key)
				+ ", and also writes that key in a nested call. Return the new value from the function of an "
				+ "update, and write through the argument of a transaction");
	}

	private record Scope(Set<ByteString> read, List<Range> written, @Nullable Scope outer) {
	}

	private record Range(ByteString start, ByteString end) {

		boolean contains(ByteString key) {
			if (this.end.isEmpty()) {
				return this.start.equals(key);
			}
			return !isBefore(key, this.start) && (this.end.equals(Keys.OPEN_END) || isBefore(key, this.end));
		}

		private static boolean isBefore(ByteString key, ByteString other) {
			return ByteString.unsignedLexicographicalComparator().compare(key, other) < 0;
		}

	}

}
