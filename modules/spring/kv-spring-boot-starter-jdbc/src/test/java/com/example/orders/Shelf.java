package com.example.orders;

import java.util.ArrayList;
import java.util.List;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;

@Entity
class Shelf {

	@Id
	String name;

	@OneToMany(mappedBy = "shelf")
	List<Stock> stocks = new ArrayList<>();

	int countStocks() {
		return this.stocks.size();
	}

}
