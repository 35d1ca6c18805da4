package com.example.library;

import java.util.List;

import org.springframework.cache.annotation.Cacheable;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.repository.JpaRepository;

/** The books, with caches whose keys are types of Spring Data. */
interface BookRepository extends JpaRepository<Book, Long> {

	@Override
	@Cacheable("lists")
	Page<Book> findAll(Pageable pageable);

	@Override
	@Cacheable(cacheNames = "lists", sync = true)
	List<Book> findAll(Sort sort);

}
