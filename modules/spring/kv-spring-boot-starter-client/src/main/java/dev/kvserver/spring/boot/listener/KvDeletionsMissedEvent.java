package dev.kvserver.spring.boot.listener;

/**
 * Published if a {@link KvListener} may have missed deletions, because the server no
 * longer has the revisions that the listener needs next, or because the listener has
 * begun later than the application. The event is published on the listener's thread. The
 * listener then receives all existing keys. If more revisions are compacted meanwhile,
 * the event is published again.
 * <p>
 * It is not published for a listener that takes no deletions, nor for one with
 * {@link KvListener#initialValues() initial values}, which receives the missed deletions.
 * The exception is a listener that only runs in the leader. It causes this event even
 * with initial values, since a new leader cannot know which keys are gone.
 */
public interface KvDeletionsMissedEvent {

	/**
	 * The listener.
	 * @return the names of its bean and its method, such as {@code indexer.index}
	 */
	String listener();

	/**
	 * The revision at which the listener continues.
	 * @return the first revision whose deletions are delivered
	 */
	long revision();

	/** Creates an event, for example for the test of a listener. */
	static KvDeletionsMissedEvent of(String listener, long revision) {
		return new ListenerRecords.KvDeletionsMissedEvent(listener, revision);
	}

}
