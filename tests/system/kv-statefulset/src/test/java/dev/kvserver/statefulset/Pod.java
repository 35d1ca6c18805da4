package dev.kvserver.statefulset;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.io.ClassPathResource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A pod with the network, the host name and the files that a kubelet gives it. They
 * outlast its containers. Only the pods of the StatefulSet have a volume and a name in
 * the Service.
 */
final class Pod {

	private static final Logger logger = LoggerFactory.getLogger(Pod.class);

	private final Node node;

	private final String name;

	private final Template template;

	private final InetAddress address;

	private final Path directory;

	private final Process sandbox;

	private Container container;

	private boolean deleted;

	Pod(Node node, String name, Template template, boolean stateful) throws IOException {
		this.node = node;
		this.name = name;
		this.template = template;
		this.address = node.nextAddress();
		this.directory = Files.createDirectories(node.directory().resolve("pods").resolve(name));
		this.sandbox = sandbox(stateful);
		if (stateful) {
			node.dns().add(name, this.address);
		}
		this.container = start();
	}

	private Process sandbox(boolean stateful) throws IOException {
		String host = this.address.getHostAddress();
		String qualified = stateful ? ClusterDns.host(this.name) : "";
		Files.write(this.directory.resolve("hosts"),
				List.of("127.0.0.1 localhost", String.join(" ", host, qualified, this.name)));
		Files.write(this.directory.resolve("resolv.conf"), List.of("nameserver " + Node.ADDRESS,
				"search default.svc.cluster.local svc.cluster.local cluster.local", "options ndots:5"));
		Files.write(this.directory.resolve("nsswitch.conf"), List.of("passwd: files", "hosts: files dns"));
		Process process = new ProcessBuilder("unshare", "--net", "--uts", "--mount", "sh", "-ec",
				new ClassPathResource("sandbox.sh").getContentAsString(UTF_8), "sandbox", this.name, host, link(),
				this.directory.toString(),
				stateful ? Files.createDirectories(this.node.volume(this.name)).toString() : "")
			.redirectErrorStream(true)
			.start();
		assertThat(process.inputReader(UTF_8).readLine()).as("the sandbox of " + this.name).isEqualTo("ready");
		return process;
	}

	private String link() {
		return "v" + this.address.getHostAddress();
	}

	private Container start() throws IOException {
		logger.info("{} starts at {}", this.name, this.address.getHostAddress());
		List<String> command = new ArrayList<>(
				List.of("nsenter", "--target", Long.toString(this.sandbox.pid()), "--net", "--uts", "--mount"));
		command.addAll(this.node.java());
		PodSpec spec = this.template.spec();
		command.addAll(spec.options());
		command.add(spec.main().getName());
		ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
			.redirectOutput(Redirect.appendTo(this.node.log(this.name).toFile()));
		builder.environment().keySet().retainAll(List.of("PATH", "TZ"));
		builder.environment().put("HOSTNAME", this.name);
		builder.environment().put("KUBERNETES_SERVICE_HOST", Node.ADDRESS);
		builder.environment().put("KUBERNETES_SERVICE_PORT", "443");
		builder.environment().putAll(this.template.environment());
		Container started = new Container(this.name, this.address, spec.startupPort(), builder.start(),
				this.node.history());
		if (!this.template.isCopy()) {
			started.startLoad();
			if (spec.startupPort() == WebApplication.PORT) {
				this.node.service().add(started);
			}
		}
		return started;
	}

	String name() {
		return this.name;
	}

	Template template() {
		return this.template;
	}

	Container container() {
		return this.container;
	}

	/** Kills the container, and starts another one at the same address. */
	void restart() throws IOException {
		logger.info("The container of {} is killed", this.name);
		this.container.kill();
		this.container = start();
	}

	/** Begins an orderly deletion. */
	void delete() {
		if (!this.deleted) {
			logger.info("{} is deleted", this.name);
			this.deleted = true;
			this.node.service().drain(this.container);
			this.container.terminate();
		}
	}

	/** Deletes the pod without a grace period. */
	void kill() {
		logger.info("{} is killed and deleted", this.name);
		this.deleted = true;
		this.container.kill();
	}

	/** Lets its machine fail: no connection is closed, and the name keeps its address. */
	void cutOff() throws IOException {
		logger.info("The machine of {} fails", this.name);
		Process down = new ProcessBuilder("ip", "link", "set", link(), "down").start();
		assertThat(down.onExit().join().exitValue()).isZero();
		this.container.kill();
	}

	/**
	 * Removes what is left of a deleted pod.
	 * @return whether it is gone
	 * @throws AssertionError if the application has ended by itself
	 */
	boolean reap() {
		if (this.container.isAlive()) {
			return false;
		}
		assertThat(this.container.isStopped()).withFailMessage("%s has ended by itself", this.name).isTrue();
		if (this.deleted) {
			this.node.dns().remove(this.name);
			this.sandbox.destroyForcibly().onExit().join();
			Node.delete(this.directory);
		}
		return this.deleted;
	}

	@Override
	public String toString() {
		return this.name + (this.container.isReady() ? " is ready: " : " is not ready: ") + this.container.status();
	}

}
