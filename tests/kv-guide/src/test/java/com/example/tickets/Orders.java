package com.example.tickets;

import java.time.Duration;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.stereotype.Component;

@Component
class Orders {

	record Order(String item, int count) {
	}

	private final KvValues<Order> orders;

	Orders(KvTemplate kv) {
		this.orders = kv.values("orders/", Order.class); // {"item":"tea","count":1}
	}

	void open(String id, String item) {
		this.orders.put(id, new Order(item, 1), Duration.ofHours(1)); // expires
	}

	void addOne(String id) { // atomic among all instances
		this.orders.update(id, (order) -> (order != null) ? new Order(order.item(), order.count() + 1) : null);
	}

	Order find(String id) {
		return this.orders.get(id); // null if there is none
	}

	@KvListener(prefix = "orders/")
	void changed(Order order, KvEvent event) {
		// called for each change by any client; the order is null if it is gone
	}

}
