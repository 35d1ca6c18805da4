package com.example.rows;

import jakarta.persistence.EntityManager;

import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

import static java.util.Objects.requireNonNull;

/** Caches entities in a local cache, and balances in a local and a shared one. */
@CacheConfig({ "balances", "shared" })
class Accounts {

	private final EntityManager entities;

	private final JdbcTemplate jdbc;

	Accounts(EntityManager entities, JdbcTemplate jdbc) {
		this.entities = entities;
		this.jdbc = jdbc;
	}

	public void open(long id) {
		this.jdbc.update("insert into account (id, balance) values (?, 100)", id);
	}

	@Cacheable("accounts")
	public Account find(long id) {
		return this.entities.find(Account.class, id);
	}

	@Cacheable(cacheNames = "accounts", sync = true)
	public Account findOnce(long id) {
		return find(id);
	}

	@CachePut("accounts")
	public Account refresh(long id) {
		return find(id);
	}

	@Cacheable
	public int balance(long id) {
		return requireNonNull(this.jdbc.queryForObject("select balance from account where id = ?", Integer.class, id));
	}

	@CachePut(key = "#id")
	public int set(long id, int balance) {
		this.jdbc.update("update account set balance = ? where id = ?", balance, id);
		return balance;
	}

	@CacheEvict(key = "#id")
	public void setAndEvict(long id, int balance) {
		set(id, balance);
	}

	@CachePut(key = "#id")
	@Transactional
	public int setAndOpenUnlessExists(long id, int balance) {
		set(id, balance);
		openUnlessExists(id);
		return balance;
	}

	/** After the error, PostgreSQL turns the commit into a rollback. MariaDB does not. */
	public boolean openUnlessExists(long id) {
		try {
			open(id);
			return true;
		}
		catch (DuplicateKeyException ex) {
			return false;
		}
	}

}
