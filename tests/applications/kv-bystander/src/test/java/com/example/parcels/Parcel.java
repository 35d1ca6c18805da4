package com.example.parcels;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Parcel {

	@Id
	long id;

	int scans;

}
