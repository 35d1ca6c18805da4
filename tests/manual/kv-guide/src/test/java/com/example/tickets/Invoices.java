package com.example.tickets;

import dev.kvserver.spring.boot.lock.KvLocked;
import org.springframework.stereotype.Service;

@Service
class Invoices {

	@KvLocked("'invoices/' + #customer")
	public void send(String customer) {
		// For each customer, only one thread at a time gets here.
	}

}
