package com.example.boot;

import io.etcd.jetcd.Client;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
class ShopApplication {

	@Bean
	@ConditionalOnProperty("shop.etcd.endpoint")
	Client etcdClient(@Value("${shop.etcd.endpoint}") String endpoint) {
		return Client.builder().endpoints(endpoint).build();
	}

}
