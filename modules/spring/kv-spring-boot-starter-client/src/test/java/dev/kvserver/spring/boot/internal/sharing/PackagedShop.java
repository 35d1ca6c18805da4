package dev.kvserver.spring.boot.internal.sharing;

import dev.kvserver.spring.boot.lock.KvLocked;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** An application that {@link DeploymentTests} loads from several places. */
@EnableAutoConfiguration
public class PackagedShop {

	@KvLocked("'invoices'")
	public void send() {
	}

}
