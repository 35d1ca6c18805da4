package dev.kvserver.spring.boot.lock;

/** Has a method that a subclass in another package cannot override. */
public class HiddenLockedMethod {

	@KvLocked("'a'")
	void run() {
	}

}
