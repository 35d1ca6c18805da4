package com.example.locked;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The row that all instances increment. */
@Entity
class Stock {

	@Id
	String item = "";

	int reserved;

}
