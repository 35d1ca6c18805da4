package dev.kvserver.server.internal.store.mvcc;

/**
 * What a key costs in addition to the stored bytes of its name and its value.
 *
 * @param heapBytes its part of {@link MvccStore#heapBytes()}
 * @param storedBytes its part of the size of the storage
 * @param storedInHeap whether the stored bytes are in the heap, too
 */
public record KeyCost(long heapBytes, long storedBytes, boolean storedInHeap) {
}
