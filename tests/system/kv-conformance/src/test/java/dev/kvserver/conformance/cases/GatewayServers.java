package dev.kvserver.conformance.cases;

import java.net.http.HttpClient;

import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;

import static org.assertj.core.api.Assumptions.assumeThat;

/** The reference, the candidate and an HTTP client, for cases of the JSON gateway. */
final class GatewayServers implements AutoCloseable {

	private final ServerUnderTest reference = EtcdProcess.startFast(EtcdBinary.reference());

	private final ServerUnderTest candidate = Candidates.startNotifying();

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/** Skips the cases if the reference is too old. */
	void requireNewForm() {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 6)).as("older versions word errors differently").isTrue();
	}

	ServerUnderTest reference() {
		return this.reference;
	}

	ServerUnderTest candidate() {
		return this.candidate;
	}

	HttpClient client() {
		return this.client;
	}

	@Override
	public void close() {
		this.reference.close();
		this.candidate.close();
	}

}
