package com.example.orders;

import java.util.HashSet;
import java.util.Set;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;

/** Has no version, so only the lock protects it. */
@Entity
class Stock {

	@Id
	String item;

	int reserved;

	String note;

	@ManyToOne(fetch = FetchType.LAZY)
	Shelf shelf;

	/** One number for each reservation. */
	@ElementCollection
	Set<Integer> tickets = new HashSet<>();

	void reserve() {
		this.reserved++;
		this.tickets.add(this.tickets.size());
	}

	void annotate(String note) {
		this.note = note;
	}

	int countTickets() {
		return this.tickets.size();
	}

	Shelf shelf() {
		return this.shelf;
	}

}
