package dev.kvserver.client.internal.write;

/**
 * What the history of a key can tell about a write whose response is lost. The history
 * used is for the key of the write's first put or, if it has no put, its first deletion.
 *
 * @param since a revision that the store had before the write was sent; 0 if none is
 * known
 * @param unique whether no other writer makes the same change, as with an encrypted
 * value. The next value of a counter is not unique
 * @param anyWriter whether a put counts as a success if the key has its value at present,
 * no matter who wrote it
 */
public record WriteEvidence(long since, boolean unique, boolean anyWriter) {

	/** For a write that only a receipt can confirm. */
	public static final WriteEvidence NONE = new WriteEvidence(0, false);

	/**
	 * For a unique write where only the key's current state matters, such as a write to a
	 * key that nobody else knows yet.
	 */
	public static final WriteEvidence PRESENT = new WriteEvidence(Long.MAX_VALUE, true);

	public WriteEvidence(long since, boolean unique) {
		this(since, unique, unique);
	}

}
