package com.example.tickets;

import java.time.Duration;

import dev.kvserver.client.value.KvPage;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.web.server.ResponseStatusException;

@Service
class BoxOffice {

	record Ticket(String seat, String customer, long cents) {
	}

	private final KvTemplate kv;

	private final KvValues<Ticket> reserved;

	private final KvValues<Ticket> sold;

	private final Wallets wallets;

	BoxOffice(KvTemplate kv, Wallets wallets) {
		this.kv = kv;
		this.reserved = kv.values("reserved/", Ticket.class);
		this.sold = kv.values("sold/", Ticket.class);
		this.wallets = wallets;
	}

	/** Keeps a free seat for ten minutes. */
	boolean reserve(String seat, String customer) {
		return this.kv.txn()
			.ifAbsent(this.sold, seat)
			.ifAbsent(this.reserved, seat)
			.then()
			.put(this.reserved, seat, new Ticket(seat, customer, 2500), Duration.ofMinutes(10))
			.commit()
			.succeeded();
	}

	/** Changes three keys, or none. */
	Ticket buy(String seat, String customer) {
		return this.kv.atomically((tx) -> {
			Ticket ticket = tx.get(this.reserved, seat);
			if (ticket == null || !ticket.customer().equals(customer)) {
				throw new ResponseStatusException(HttpStatus.CONFLICT);
			}
			this.wallets.charge(tx, customer, ticket.cents());
			tx.delete(this.reserved, seat);
			tx.put(this.sold, seat, ticket);
			return ticket;
		});
	}

	KvPage<Ticket> sold(String token) {
		return this.sold.list(100, token);
	}

}
