package com.example.rows;

import java.io.Serial;
import java.io.Serializable;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "account")
class Account implements Serializable {

	@Serial
	private static final long serialVersionUID = 1L;

	@Id
	long id;

	int balance;

}
