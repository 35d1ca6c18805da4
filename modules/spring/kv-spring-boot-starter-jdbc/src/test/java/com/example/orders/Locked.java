package com.example.orders;

import java.util.List;

import dev.kvserver.spring.boot.lock.KvLocked;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs work in the lock of an item, with each propagation. */
class Locked {

	private static final String NAME = "'stock/' + #item";

	@Transactional
	void unlocked(Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	void plain(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.REQUIRED)
	void required(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	void requiresNew(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.SUPPORTS)
	void supports(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.NOT_SUPPORTED)
	void notSupported(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.MANDATORY)
	void mandatory(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.NEVER)
	void never(String item, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional(propagation = Propagation.NESTED)
	void nested(String item, Runnable work) {
		work.run();
	}

	@KvLocked("#items.!['stock/' + #this]")
	@Transactional
	void all(List<String> items, Runnable work) {
		work.run();
	}

	/** The entity can be a proxy, whose fields are empty. */
	@KvLocked(NAME)
	@Transactional
	void reserve(String item, Stock stock) {
		stock.reserve();
	}

	@KvLocked("#items.!['stock/' + #this]")
	void allPlain(List<String> items, Runnable work) {
		work.run();
	}

	@KvLocked(NAME)
	@Transactional
	void passing(String item, Object argument, Runnable work) {
		work.run();
	}

	@KvLocked(value = NAME, allowEarlierReads = true)
	@Transactional
	void declared(String item, Object argument, Runnable work) {
		work.run();
	}

	@KvLocked(value = NAME, allowEarlierReads = true)
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	void declaredNew(String item, Runnable work) {
		work.run();
	}

	@KvLocked(value = NAME, allowEarlierReads = true)
	@Transactional(propagation = Propagation.NOT_SUPPORTED)
	void declaredNotSupported(String item, Runnable work) {
		work.run();
	}

}
