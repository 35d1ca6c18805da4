package com.example.comparison;

import java.util.List;

/**
 * A request to the application.
 *
 * @param status the status of its response
 * @param writingTransactions how many transactions it begins that are not read-only
 */
record Request(String name, String method, String path, int status, int writingTransactions) {

	static final List<Request> ALL = List.of(new Request("JdbcTemplate", "POST", "/parcels/1", 200, 1),
			new Request("a caught error", "POST", "/parcels/1", 200, 1),
			new Request("JPA", "POST", "/parcels/1/jpa", 200, 1),
			new Request("MyBatis", "POST", "/parcels/1/mybatis", 200, 1),
			new Request("no transaction", "POST", "/parcels/1/auto-commit", 200, 0),
			new Request("a listener", "POST", "/parcels/1/listener", 200, 2),
			new Request("an asynchronous method", "POST", "/parcels/1/async", 200, 1),
			new Request("a rollback", "POST", "/parcels/1/failure", 500, 1),
			new Request("a read", "GET", "/parcels/1", 200, 0),
			new Request("a bad id", "GET", "/parcels/first", 400, 0),
			new Request("an unknown path", "GET", "/", 404, 0));

}
