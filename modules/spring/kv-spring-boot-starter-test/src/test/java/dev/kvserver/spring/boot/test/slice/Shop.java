package dev.kvserver.spring.boot.test.slice;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** An application. */
@SpringBootApplication(proxyBeanMethods = false)
class Shop {

}
