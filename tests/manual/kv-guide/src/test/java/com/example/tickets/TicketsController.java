package com.example.tickets;

import java.util.List;

import com.example.tickets.BoxOffice.Ticket;
import com.example.tickets.Wallets.Wallet;
import dev.kvserver.api.KvException;
import dev.kvserver.client.value.KvPage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class TicketsController {

	record Tickets(List<Ticket> tickets, String next) {
	}

	private final BoxOffice boxOffice;

	private final Wallets wallets;

	TicketsController(BoxOffice boxOffice, Wallets wallets) {
		this.boxOffice = boxOffice;
		this.wallets = wallets;
	}

	@PostMapping("/{customer}/deposit/{cents}")
	Wallet deposit(@PathVariable String customer, @PathVariable long cents) {
		return this.wallets.deposit(customer, cents);
	}

	@PostMapping("/{customer}/reserve/{seat}")
	boolean reserve(@PathVariable String customer, @PathVariable String seat) {
		return this.boxOffice.reserve(seat, customer);
	}

	@PostMapping("/{customer}/buy/{seat}")
	Ticket buy(@PathVariable String customer, @PathVariable String seat) {
		return this.boxOffice.buy(seat, customer);
	}

	@GetMapping("/tickets")
	Tickets tickets(@RequestParam(required = false) String next) {
		KvPage<Ticket> page = this.boxOffice.sold(next);
		return new Tickets(page.values(), page.next());
	}

	@ExceptionHandler
	ProblemDetail failed(KvException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE,
				ex.isOutcomeUnknown() ? "Check your tickets before you try again" : "Nothing was changed");
	}

}
