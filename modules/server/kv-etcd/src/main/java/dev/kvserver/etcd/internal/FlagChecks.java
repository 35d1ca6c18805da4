package dev.kvserver.etcd.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FeatureGates;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import io.netty.util.NetUtil;
import io.netty.handler.ssl.OpenSsl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects invalid combinations of flags, in the order and with the messages of etcd.
 * Logging must be configured first.
 */
final class FlagChecks {

	private static final Logger logger = LoggerFactory.getLogger(FlagChecks.class);

	private static final long MAX_ELECTION_MILLIS = 50_000;

	private final FlagValues values;

	FlagChecks(FlagValues values) {
		this.values = values;
	}

	/**
	 * Checks all flags.
	 * @param values the flags
	 * @param fromFile whether they are from a configuration file
	 * @throws FlagException if etcd would reject them
	 */
	static void check(FlagValues values, boolean fromFile) throws FlagException {
		FlagChecks checks = new FlagChecks(values);
		if (values.text(EtcdFlag.DISCOVERY_FALLBACK).equals("proxy")) {
			throw new FlagException(
					"v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
		}
		checks.urls();
		checks.cluster();
		checks.times();
		if (!fromFile && values.isSet(EtcdFlag.LISTEN_CLIENT_URLS) && !values.isSet(EtcdFlag.ADVERTISE_CLIENT_URLS)) {
			throw new NothingAdvertisedException(
					"--advertise-client-urls is required when --listen-client-urls is set explicitly");
		}
		checks.compaction();
		checks.features();
		checks.tls();
		DatabaseFlags.check(values);
		AutopilotFlags.check(values);
		BackupFlags.options(values);
		if (!values.text(EtcdFlag.V2_PREFIX).endsWith("/")) {
			throw new FlagException("--v2-prefix must end with a slash");
		}
	}

	private void urls() throws FlagException {
		requireAddresses(EtcdFlag.LISTEN_PEER_URLS);
		requireAddresses(EtcdFlag.LISTEN_CLIENT_URLS);
		requireAddresses(EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
		if (this.values.urls(EtcdFlag.LISTEN_CLIENT_HTTP_URLS).isEmpty()) {
			logger.warn("Running http and grpc server on single port. This is not recommended for production.");
		}
		requireAddresses(EtcdFlag.LISTEN_METRICS_URLS);
		requireHosts(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "must be \"host:port\"");
		requireHosts(EtcdFlag.ADVERTISE_CLIENT_URLS,
				"must be in the format \"host:port\", \"unix:/path/to/socket\" or " + "\"unixs:/path/to/socket\"");
	}

	private void requireAddresses(EtcdFlag flag) throws FlagException {
		for (EtcdUrl url : this.values.urls(flag)) {
			if (!url.isFile() && !url.hostName().equals("localhost")
					&& NetUtil.createByteArrayFromIpAddressString(url.hostName()) == null) {
				throw new FlagException("expected IP in URL for binding (" + url + ")");
			}
		}
	}

	private void requireHosts(EtcdFlag flag, String form) throws FlagException {
		List<EtcdUrl> urls = this.values.urls(flag);
		for (EtcdUrl url : urls) {
			if (!url.isFile() && url.hostName().isEmpty()) {
				throw new FlagException(
						"--" + flag.flagName() + " " + GoText.quote(String.join(",", EtcdUrl.texts(urls))) + " " + form
								+ " (unexpected empty host (" + url + "))");
			}
		}
	}

	private void cluster() throws FlagException {
		String state = this.values.text(EtcdFlag.INITIAL_CLUSTER_STATE);
		if (!state.equals("new") && !state.equals("existing")) {
			throw new FlagException("unexpected clusterState " + GoText.quote(state));
		}
		List<String> endpoints = this.values.texts(EtcdFlag.DISCOVERY_ENDPOINTS);
		List<String> ways = new ArrayList<>();
		ways.add(this.values.isSet(EtcdFlag.INITIAL_CLUSTER) ? this.values.text(EtcdFlag.INITIAL_CLUSTER) : "");
		ways.add(this.values.text(EtcdFlag.DISCOVERY_SRV));
		ways.add(String.join(",", endpoints));
		if (ways.stream().filter((way) -> !way.isEmpty()).count() > 1) {
			throw new FlagException("multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", "
					+ "\"discovery-endpoints\" or \"discovery-srv\"");
		}
		boolean found = this.values.isSet(EtcdFlag.DISCOVERY_ENDPOINTS);
		if (this.values.text(EtcdFlag.DISCOVERY_TOKEN).isEmpty() == found) {
			throw new FlagException("both --discovery-token and --discovery-endpoints must be set");
		}
		if (found && endpoints.stream().anyMatch(String::isBlank)) {
			throw new FlagException("--discovery-endpoints must not contain empty endpoints");
		}
	}

	private void times() throws FlagException {
		long heartbeat = this.values.number(EtcdFlag.HEARTBEAT_INTERVAL);
		long election = this.values.number(EtcdFlag.ELECTION_TIMEOUT);
		if (heartbeat == 0) {
			throw new FlagException("--heartbeat-interval must be >0 (set to 0ms)");
		}
		if (election == 0) {
			throw new FlagException("--election-timeout must be >0 (set to 0ms)");
		}
		if (election / 5 < heartbeat) {
			throw new FlagException("--election-timeout[" + election
					+ "ms] should be at least as 5 times as --heartbeat-interval[" + heartbeat + "ms]");
		}
		if (election > MAX_ELECTION_MILLIS) {
			throw new FlagException("--election-timeout[" + election + "ms] is too long, and should be set less than "
					+ MAX_ELECTION_MILLIS + "ms");
		}
	}

	private void compaction() throws FlagException {
		String mode = this.values.text(EtcdFlag.AUTO_COMPACTION_MODE);
		if (mode.isEmpty()) {
			throw new FlagException("undefined auto-compaction-mode");
		}
		if (!mode.equals("periodic") && !mode.equals("revision")) {
			throw new FlagException("unknown auto-compaction-mode " + GoText.quote(mode));
		}
	}

	private void features() throws FlagException {
		FeatureGates gates = this.values.gates();
		boolean checkpoint = gates.enabled(FeatureGates.LEASE_CHECKPOINT);
		boolean persist = gates.enabled(FeatureGates.LEASE_CHECKPOINT_PERSIST);
		if (checkpoint && !persist) {
			logger.warn("Detected that checkpointing is enabled without persistence. "
					+ "Consider enabling feature gate LeaseCheckpointPersist");
		}
		if (persist && !checkpoint) {
			throw new FlagException(
					"enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint");
		}
		Duration hashes = this.values.duration(EtcdFlag.COMPACT_HASH_CHECK_TIME);
		if (hashes.isZero() || hashes.isNegative()) {
			throw new FlagException("--compact-hash-check-time must be >0 (set to " + GoText.duration(hashes) + ")");
		}
		if (this.values.text(EtcdFlag.NAME).equals(EtcdFlag.NAME.defaultText())) {
			logger.atWarn()
				.addKeyValue("name", EtcdFlag.NAME.defaultText())
				.log("it isn't recommended to use default name, please set a value for --name. "
						+ "Note that etcd might run into issue when multiple members have the same default name");
		}
	}

	private void tls() throws FlagException {
		String min = this.values.text(EtcdFlag.TLS_MIN_VERSION);
		String max = this.values.text(EtcdFlag.TLS_MAX_VERSION);
		for (String version : List.of(min, max)) {
			if (!List.of("", "TLS1.2", "TLS1.3").contains(version)) {
				throw new FlagException(
						"unexpected TLS version " + GoText.quote(version) + " (must be one of: TLS1.2, TLS1.3)");
			}
		}
		if (!max.isEmpty() && min.compareTo(max) > 0) {
			throw new FlagException("min version (" + min + ") is greater than max version (" + max + ")");
		}
		if (min.equals("TLS1.3") && this.values.isSet(EtcdFlag.CIPHER_SUITES)) {
			throw new FlagException("cipher suites cannot be configured when only TLS1.3 is enabled");
		}
		String provider = this.values.text(EtcdFlag.TLS_PROVIDER);
		if (!List.of("jdk", "openssl").contains(provider)) {
			throw new FlagException(
					"unexpected --tls-provider " + GoText.quote(provider) + " (must be one of: jdk, openssl)");
		}
		if (provider.equals("openssl") && !OpenSsl.isAvailable()) {
			throw new FlagException("--tls-provider=openssl needs Linux with glibc; remove the flag to use the JDK");
		}
	}

}
