package com.example.orders;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Query;

interface Stocks extends JpaRepository<Stock, String> {

	Stock findByItem(String item);

	@Query("select reserved from Stock where item = ?1")
	int reserved(String item);

}
