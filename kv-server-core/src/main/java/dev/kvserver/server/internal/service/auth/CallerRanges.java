package dev.kvserver.server.internal.service.auth;

import java.util.List;

import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * The keys that a caller may access, at one auth revision.
 *
 * @param info the caller; anonymous while auth is disabled
 * @param root whether it has the role {@code root}, or auth is disabled
 * @param readable ascending ranges with gaps between them
 * @param writable the same for writes
 */
public record CallerRanges(AuthInfo info, boolean root, List<KeyRange> readable, List<KeyRange> writable) {

}
