package com.example.library;

import java.io.Serial;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;

/** An entity that is kept in caches and sessions. */
@Entity
class Book implements Serializable {

	@Serial
	private static final long serialVersionUID = 1L;

	@Id
	private long id;

	private String title;

	@ElementCollection(fetch = FetchType.EAGER)
	@SuppressWarnings("serial")
	private List<String> authors;

	protected Book() {
	}

	Book(long id, String title, String author) {
		this.id = id;
		this.title = title;
		this.authors = new ArrayList<>(List.of(author));
	}

	void setTitle(String title) {
		this.title = title;
	}

	@Override
	public String toString() {
		return "%s by %s".formatted(this.title, String.join(" and ", this.authors));
	}

}
