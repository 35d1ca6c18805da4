package com.example.parcels;

import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping("/parcels/{id}")
class ParcelController {

	private final EntityManager entities;

	private final JdbcTemplate jdbc;

	private final ParcelMapper mapper;

	private final ApplicationEventPublisher events;

	private final Depot depot;

	ParcelController(EntityManager entities, JdbcTemplate jdbc, ParcelMapper mapper, ApplicationEventPublisher events,
			Depot depot) {
		this.entities = entities;
		this.jdbc = jdbc;
		this.mapper = mapper;
		this.events = events;
		this.depot = depot;
	}

	@GetMapping
	@Transactional(readOnly = true)
	public State find(@PathVariable long id) {
		return new State(id, this.entities.find(Parcel.class, id).scans);
	}

	@PostMapping
	@Transactional
	public boolean create(@PathVariable long id) {
		try {
			return this.jdbc.update("insert into parcel (id, scans) values (?, 0)", id) == 1;
		}
		catch (DuplicateKeyException ex) {
			return false;
		}
	}

	@PostMapping("/jpa")
	@Transactional
	public void scanWithJpa(@PathVariable long id) {
		this.entities.find(Parcel.class, id, LockModeType.PESSIMISTIC_WRITE).scans++;
	}

	@PostMapping("/mybatis")
	@Transactional
	public int scanWithMyBatis(@PathVariable long id) {
		return this.mapper.scan(id);
	}

	@PostMapping("/auto-commit")
	public int scanWithoutATransaction(@PathVariable long id) {
		return this.mapper.scan(id);
	}

	@PostMapping("/listener")
	@Transactional
	public void arrive(@PathVariable long id) {
		this.mapper.scan(id);
		this.events.publishEvent(new Depot.Arrival(id));
	}

	@PostMapping("/async")
	public String scanLater(@PathVariable long id) {
		return this.depot.scanLater(id).join();
	}

	@PostMapping("/failure")
	@Transactional
	public void fail(@PathVariable long id) {
		this.mapper.scan(id);
		throw new IllegalStateException("The scanner has jammed");
	}

	record State(long id, int scans) {

	}

}
