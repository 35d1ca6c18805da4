package com.example.library;

import org.springframework.data.jpa.repository.JpaRepository;

/** The users, by their names. */
interface PatronRepository extends JpaRepository<Patron, String> {

}
