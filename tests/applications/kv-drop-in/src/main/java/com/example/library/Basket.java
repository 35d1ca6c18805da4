package com.example.library;

import java.io.Serial;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

import org.springframework.stereotype.Component;
import org.springframework.web.context.annotation.SessionScope;

/** The books that a visitor wants to borrow. It is changed in place. */
@Component
@SessionScope
class Basket implements Serializable {

	@Serial
	private static final long serialVersionUID = 1L;

	@SuppressWarnings("serial")
	private final List<Book> books = new ArrayList<>();

	public List<Book> getBooks() {
		return this.books;
	}

}
