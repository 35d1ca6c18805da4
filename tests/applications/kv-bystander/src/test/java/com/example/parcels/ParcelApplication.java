package com.example.parcels;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Tracks parcels with JPA, {@code JdbcTemplate} and MyBatis. */
@SpringBootApplication
@EnableAsync
@EnableCaching
@EnableScheduling
public class ParcelApplication {

}
