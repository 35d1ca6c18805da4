package com.example.clinic;

import java.util.ArrayList;
import java.util.List;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** Has no version, and saving it rewrites all of its visits. */
@Entity
class Owner {

	@Id
	@GeneratedValue(strategy = GenerationType.IDENTITY)
	Long id;

	@ElementCollection(fetch = FetchType.EAGER)
	List<String> visits = new ArrayList<>();

}
