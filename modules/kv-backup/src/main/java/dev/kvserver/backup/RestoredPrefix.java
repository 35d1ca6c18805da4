package dev.kvserver.backup;

/**
 * The result of the restore of a prefix.
 *
 * @param state the state from which the keys were taken
 * @param written the number of keys that were missing or had another value
 * @param deleted the number of keys that did not exist in the state
 * @param unchanged the number of keys that were equal
 * @param expired the number of keys that were left as they are, since their lease has
 * ended. A dry run counts them as written
 */
public record RestoredPrefix(RestoredState state, long written, long deleted, long unchanged, long expired) {

}
