package dev.kvserver.spring.session;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

import com.google.common.hash.Hashing;

/**
 * The keys of the sessions of one application. Ids and index values are hashed, since
 * keys appear in logs.
 *
 * <pre>
 * access/ID             the times, the eviction priority and the size of the session
 * data/ID               its attributes
 * index/VALUE/ID        empty, for each index value of the session
 * new/ID                the session, only while it is announced
 * former/ID             empty, exists only as long as the data key of a former id
 * </pre>
 *
 * @param prefix the prefix of all keys
 */
record SessionKeys(String prefix) {

	private static final int HASH_BYTES = 18;

	static String hash(String text) {
		byte[] digest = Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes();
		return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(digest, HASH_BYTES));
	}

	static String indexHash(String name, String value) {
		return hash(PrincipalIndex.storedName(name) + '\0' + value);
	}

	String accessPrefix() {
		return this.prefix + "access/";
	}

	String access(String id) {
		return accessPrefix() + hash(id);
	}

	String dataPrefix() {
		return this.prefix + "data/";
	}

	String data(String id) {
		return dataPrefix() + hash(id);
	}

	String indexPrefix(String indexHash) {
		return this.prefix + "index/" + indexHash + "/";
	}

	List<String> indexes(SessionRecord session) {
		return session.indexes().stream().map((index) -> indexPrefix(index) + hash(session.id())).toList();
	}

	String announcementPrefix() {
		return this.prefix + "new/";
	}

	String announcement(String id) {
		return announcementPrefix() + hash(id);
	}

	String formerPrefix() {
		return this.prefix + "former/";
	}

	String former(String id) {
		return formerPrefix() + hash(id);
	}

}
