package dev.kvserver.server.internal.service.quota;

import java.util.List;
import java.util.function.Consumer;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.browse.FolderReader;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * A prefix in which a star stands for everything up to the next slash.
 *
 * @param literals the texts before, between and after the stars. All but the first begin
 * with a slash
 */
record PrefixPattern(List<ByteString> literals) {

	private static final byte SLASH = '/';

	static PrefixPattern parse(String text) {
		return new PrefixPattern(Splitter.on('*').splitToStream(text).map(ByteString::copyFromUtf8).toList());
	}

	int stars() {
		return this.literals.size() - 1;
	}

	/** Returns the start of a key that matches, or {@code null} if there is none. */
	@Nullable ByteString prefixOf(ByteString key) {
		int end = 0;
		for (int i = 0; i < this.literals.size(); i++) {
			while (i > 0 && end < key.size() && key.byteAt(end) != SLASH) {
				end++;
			}
			ByteString literal = this.literals.get(i);
			if (!key.substring(end).startsWith(literal)) {
				return null;
			}
			end += literal.size();
		}
		return key.substring(0, end);
	}

	/**
	 * Visits the matching prefixes that have keys. The time depends on the number of
	 * names in the place of a star, and not on the number of keys below them.
	 */
	void forEachMatch(StoreView view, Consumer<ByteString> visitor) {
		forEachMatch(view, this.literals.getFirst(), 1, visitor);
	}

	private void forEachMatch(StoreView view, ByteString start, int nextLiteral, Consumer<ByteString> visitor) {
		KeyRange range = KeyRange.prefix(Bytes.of(start));
		if (nextLiteral == this.literals.size()) {
			if (view.count(range) > 0) {
				visitor.accept(start);
			}
			return;
		}
		ByteString afterSlash = this.literals.get(nextLiteral).substring(1);
		byte[] key = view.firstKey(range);
		while (key != null) {
			KeyRange child = FolderReader.childOf(key, start.size(), new byte[] { SLASH });
			if (!child.isSingle()) {
				forEachMatch(view, Bytes.wrap(child.start()).concat(afterSlash), nextLiteral + 1, visitor);
			}
			byte[] end = child.end();
			key = (end != null) ? view.firstKey(range.from(end)) : null;
		}
	}

}
