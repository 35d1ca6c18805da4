package dev.kvserver.conformance.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import com.google.common.hash.Hashing;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;

/**
 * An S3 server with the bucket {@code backups}, as {@code .ci/run backups} installs it.
 */
public final class S3Process extends RestartableProcess {

	/** The id of the only user. */
	public static final String ACCESS_KEY = "tester";

	/** The secret of that user. */
	public static final String SECRET_KEY = "test-secret";

	/** The variables with these credentials. */
	static final List<String> CREDENTIALS = List.of("AWS_ACCESS_KEY_ID=" + ACCESS_KEY,
			"AWS_SECRET_ACCESS_KEY=" + SECRET_KEY);

	private final String program;

	/** SeaweedFS needs eight ports, so the server has an address of its own. */
	private final String host = Ports.reserveNetwork() + 1;

	/**
	 * Creates a server without starting it.
	 * @param program {@code minio} or {@code weed}
	 */
	public S3Process(String program) {
		super("s3-");
		this.program = program;
		servesOn(8333);
	}

	@Override
	public String name() {
		return this.program;
	}

	/** Returns the location for a bucket and a prefix. */
	public String location(String path) {
		return "s3://" + path + "?endpoint=http://" + this.host + ":" + port();
	}

	@Override
	public void start() {
		List<String> command = new ArrayList<>(List.of("env", "MINIO_ROOT_USER=" + ACCESS_KEY,
				"MINIO_ROOT_PASSWORD=" + SECRET_KEY, "MINIO_BROWSER=off", "MINIO_UPDATE=off", "HOME=" + directory()));
		command.addAll(CREDENTIALS);
		command.addAll(List.of(Path.of("target/s3/bin", this.program).toAbsolutePath().toString(), "server"));
		command.addAll(this.program.equals("minio") ? List.of("--address=" + this.host + ":" + port(), "data")
				: List.of("-s3", "-dir=.", "-ip=" + this.host, "-ip.bind=" + this.host, "-volume.port=9340",
						"-volume.max=100", "-master.volumeSizeLimitMB=64", "-master.peers=none",
						"-master.telemetry=false", "-s3.port.iceberg=0"));
		run(command, Pattern.compile("API: |S3 API Server"), Duration.ofMinutes(2));
		await("the bucket").until(() -> request("PUT", "backups").exit() == 0);
	}

	/** Sends a signed request without a body. */
	public ChildProcess.Result request(String method, String path) {
		return CommandLine.run(List.of("curl", "--fail", "--silent", "--noproxy", "*", "--request", method,
				"--aws-sigv4", "aws:amz:us-east-1:s3", "--user", ACCESS_KEY + ":" + SECRET_KEY, "--header",
				"x-amz-content-sha256: " + Hashing.sha256().hashBytes(new byte[0]),
				"http://" + this.host + ":" + port() + "/" + path), "");
	}

}
