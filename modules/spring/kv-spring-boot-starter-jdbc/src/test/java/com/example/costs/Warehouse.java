package com.example.costs;

import java.util.List;

import dev.kvserver.spring.boot.lock.KvLocked;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Methods that take a lock for each item, and do nothing else. */
@Component
class Warehouse {

	@KvLocked("#items.!['lock-costs/' + #this]")
	@Transactional
	void reserve(List<Integer> items) {
	}

	@KvLocked(value = "#items.!['lock-costs/' + #this]", allowEarlierReads = true)
	void ship(List<Integer> items) {
	}

}
