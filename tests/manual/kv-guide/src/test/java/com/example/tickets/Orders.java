package com.example.tickets;

import java.time.Duration;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import org.springframework.stereotype.Component;

@Component
class Orders {

	record Order(String item, int count) {
	}

	private final KvValues<Order> orders;

	Orders(KvTemplate kv) {
		this.orders = kv.values("orders/", Order.class); // stored as plain JSON
	}

	Order addTea(String id) { // atomic; a new order expires after an hour
		return this.orders.update(id, Duration.ofHours(1),
				(order) -> new Order("tea", (order != null) ? order.count() + 1 : 1));
	}

}
