package com.example.library;

import org.springframework.data.domain.Page;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import org.springframework.web.servlet.view.RedirectView;

/** The pages, as plain text. */
@RestController
class LibraryController {

	private final BookRepository books;

	private final BookService service;

	private final Basket basket;

	LibraryController(BookRepository books, BookService service, Basket basket) {
		this.books = books;
		this.service = service;
		this.basket = basket;
	}

	@GetMapping("/csrf")
	String csrf(CsrfToken token) {
		return token.getToken();
	}

	@GetMapping("/")
	String home(@AuthenticationPrincipal Patron patron) {
		return patron.getUsername() + " " + patron.getAuthorities();
	}

	@GetMapping("/books")
	String page(Pageable pageable) {
		Page<Book> page = this.books.findAll(pageable);
		return page.getContent() + " of " + page.getTotalElements();
	}

	@GetMapping("/index")
	String index(Sort sort) {
		return this.books.findAll(sort).toString();
	}

	@GetMapping("/books/{id}")
	String book(@PathVariable long id) {
		return this.service.find(id).map(Book::toString).orElse("unknown");
	}

	@PostMapping("/staff/rename")
	void rename(@RequestParam long id, @RequestParam String title) {
		this.service.rename(id, title);
	}

	@PostMapping("/staff/remove")
	void remove(@RequestParam long id) {
		this.service.remove(id);
	}

	@GetMapping("/basket")
	String basket(Model model) {
		return this.basket.getBooks() + ", new: " + model.asMap().getOrDefault("added", "none");
	}

	@PostMapping("/basket")
	RedirectView add(@RequestParam long id, RedirectAttributes redirect) {
		Book book = this.service.find(id).orElseThrow();
		this.basket.getBooks().add(book);
		redirect.addFlashAttribute("added", book);
		return new RedirectView("/basket");
	}

}
