package com.example.tickets;

import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.web.server.ResponseStatusException;

@Service
class Wallets {

	record Wallet(long cents) {
	}

	private final KvValues<Wallet> wallets;

	Wallets(KvTemplate kv) {
		this.wallets = kv.values("wallets/", Wallet.class);
	}

	Wallet deposit(String customer, long cents) {
		return this.wallets.update(customer, (wallet) -> new Wallet((wallet != null) ? wallet.cents() + cents : cents));
	}

	void charge(KvStm tx, String customer, long cents) {
		Wallet wallet = tx.get(this.wallets, customer);
		if (wallet == null || wallet.cents() < cents) {
			throw new ResponseStatusException(HttpStatus.PAYMENT_REQUIRED);
		}
		tx.put(this.wallets, customer, new Wallet(wallet.cents() - cents));
	}

}
