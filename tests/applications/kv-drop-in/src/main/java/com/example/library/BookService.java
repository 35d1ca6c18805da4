package com.example.library;

import java.util.Optional;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** Reads and changes books in transactions, and keeps the caches up to date. */
@Service
class BookService {

	private final BookRepository books;

	private final ApplicationEventPublisher events;

	BookService(BookRepository books, ApplicationEventPublisher events) {
		this.books = books;
		this.events = events;
	}

	@Cacheable("books")
	@Transactional(readOnly = true)
	public Optional<Book> find(long id) {
		return this.books.findById(id);
	}

	@CachePut(cacheNames = "books", key = "#id")
	@Transactional
	public Book rename(long id, String title) {
		Book book = this.books.findById(id).orElseThrow();
		book.setTitle(title);
		this.events.publishEvent(new Changed());
		return book;
	}

	@CacheEvict("books")
	@Transactional
	public void remove(long id) {
		this.books.deleteById(id);
		this.events.publishEvent(new Changed());
	}

	@TransactionalEventListener(Changed.class)
	@CacheEvict(cacheNames = "lists", allEntries = true)
	public void evictListsAfterCommit() {
	}

	record Changed() {
	}

}
