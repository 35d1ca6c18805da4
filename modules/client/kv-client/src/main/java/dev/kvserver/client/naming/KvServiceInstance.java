package dev.kvserver.client.naming;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * An instance of a service.
 *
 * @param id the id, not empty. It is unique within the service, and forms the last part
 * of the instance's key
 * @param address the address as {@code host:port}, IPv6 addresses in brackets; not empty
 * @param metadata additional properties, sorted by name
 */
public record KvServiceInstance(String id, String address, Map<String, String> metadata) {

	/**
	 * Copies the metadata.
	 */
	public KvServiceInstance {
		if (id.isEmpty() || address.isEmpty()) {
			throw new IllegalArgumentException("An instance needs an id and an address");
		}
		metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
	}

	/**
	 * Creates an instance with its address as the id.
	 * @param address the address as {@code host:port}
	 * @return the instance, without metadata
	 */
	public static KvServiceInstance of(String address) {
		return new KvServiceInstance(address, address, Map.of());
	}

	/**
	 * Replaces the metadata.
	 * @param values the metadata
	 * @return the changed instance
	 */
	public KvServiceInstance withMetadata(Map<String, String> values) {
		return new KvServiceInstance(this.id, this.address, values);
	}

	/**
	 * The host of the address.
	 * @return a host name or an IP address, IPv6 without brackets
	 */
	public String host() {
		int colon = colon();
		String host = (colon < 0) ? this.address : this.address.substring(0, colon);
		return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
	}

	/**
	 * The port.
	 * @return the port, 0 if the address has none
	 */
	public int port() {
		try {
			return (colon() < 0) ? 0 : Integer.parseInt(this.address.substring(colon() + 1));
		}
		catch (NumberFormatException ex) {
			return 0;
		}
	}

	/** The index of the colon before the port, -1 if there is no port. */
	private int colon() {
		int last = this.address.lastIndexOf(':');
		boolean only = last == this.address.indexOf(':');
		boolean afterBracket = last > 0 && this.address.charAt(last - 1) == ']';
		return (only || afterBracket) ? last : -1;
	}

}
