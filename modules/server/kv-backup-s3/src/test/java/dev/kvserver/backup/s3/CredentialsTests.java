package dev.kvserver.backup.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import dev.kvserver.backup.s3.FakeS3.Response;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Credentials from the environment. Each process has a home of its own, asks no metadata
 * service, and reaches all services of AWS at one local endpoint.
 */
@Tag("integration")
class CredentialsTests {

	@TempDir
	private Path home;

	@Test
	void theReasonForARefusedRoleIsKept() throws IOException {
		Path token = Files.writeString(this.home.resolve("token"), "token-of-the-pod");
		Files.writeString(this.home.resolve("credentials"), "[default]\naws_secret_access_key = hunter2\n");
		try (FakeS3 aws = new FakeS3((request) -> new Response(403,
				"<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to perform "
						+ "sts:AssumeRoleWithWebIdentity</Message></Error>"
						+ "<RequestId>request-1</RequestId></ErrorResponse>",
				Map.of()))) {
			assertThat(list(aws,
					Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(), "AWS_ROLE_ARN",
							"arn:aws:iam::123456789012:role/backups")))
				.contains("Not authorized to perform sts:AssumeRoleWithWebIdentity", "AWS_ACCESS_KEY_ID")
				.doesNotContain("token-of-the-pod", "hunter2", "request-1", "credentialsProviders=");
		}
	}

	@Test
	void aProfileOfSingleSignOnWorks() throws Exception {
		Files.writeString(this.home.resolve("config"), """
				[default]
				sso_session = company
				sso_account_id = 123456789012
				sso_role_name = backups
				[sso-session company]
				sso_start_url = https://login.example/start
				sso_region = us-east-1
				""");
		String name = HexFormat.of()
			.formatHex(MessageDigest.getInstance("SHA-1").digest("company".getBytes(StandardCharsets.UTF_8)));
		Files.writeString(Files.createDirectories(this.home.resolve(".aws/sso/cache")).resolve(name + ".json"), """
				{"accessToken": "token", "expiresAt": "2999-01-01T00:00:00Z"}""");
		try (FakeS3 aws = new FakeS3((request) -> Response.ok(request.contains("/federation/credentials") ? """
				{"roleCredentials": {"accessKeyId": "SIGNEDON", "secretAccessKey": "secret", "sessionToken": "session",
				"expiration": 32472144000000}}""" : "<ListBucketResult><Name>bucket</Name></ListBucketResult>"))) {
			assertThat(list(aws, Map.of())).contains("Objects: {}");
			assertThat(aws.requests).last().asString().contains("Credential=SIGNEDON/");
		}
	}

	@Test
	void aProfileOfAwsLoginWorks() throws Exception {
		String session = "arn:aws:iam::123456789012:user/backups";
		Files.writeString(this.home.resolve("config"), "[default]\nlogin_session = " + session + "\n");
		String name = HexFormat.of()
			.formatHex(MessageDigest.getInstance("SHA-256").digest(session.getBytes(StandardCharsets.UTF_8)));
		Files.writeString(Files.createDirectories(this.home.resolve(".aws/login/cache")).resolve(name + ".json"), """
				{"accessToken": {"accessKeyId": "LOGGEDIN", "secretAccessKey": "secret", "sessionToken": "session",
				"accountId": "123456789012", "expiresAt": "2999-01-01T00:00:00Z"},
				"clientId": "client", "dpopKey": "key", "refreshToken": "refresh"}""");
		try (FakeS3 aws = new FakeS3(
				(request) -> Response.ok("<ListBucketResult><Name>bucket</Name></ListBucketResult>"))) {
			assertThat(list(aws, Map.of())).contains("Objects: {}");
			assertThat(aws.requests).last().asString().contains("Credential=LOGGEDIN/");
		}
	}

	private String list(FakeS3 aws, Map<String, String> more) throws IOException {
		Map<String, String> variables = new HashMap<>(more);
		variables.putAll(Map.of("HOME", this.home.toString(), "AWS_EC2_METADATA_DISABLED", "true", "AWS_REGION",
				"us-east-1", "AWS_ENDPOINT_URL", aws.url(), "AWS_CONFIG_FILE", this.home.resolve("config").toString(),
				"AWS_SHARED_CREDENTIALS_FILE", this.home.resolve("credentials").toString()));
		Path hosts = Files.writeString(this.home.resolve("hosts"), "127.0.0.1 localhost\n");
		return ChildProcess.java(Listing.class, "-Duser.home=" + this.home, "-Djdk.net.hosts.file=" + hosts)
			.withoutVariables("HTTP")
			.withoutVariables("http")
			.withoutVariables("AWS_")
			.variables(variables)
			.arguments(aws.location())
			.run()
			.expect(0);
	}

	/** Logs the objects of a location, or why they cannot be listed. */
	static final class Listing {

		private static final Logger logger = LoggerFactory.getLogger(Listing.class);

		public static void main(String[] args) {
			try (BackupStore store = BackupLocation.of(args[0]).open()) {
				logger.info("Objects: {}", store.list(""));
			}
			catch (BackupException ex) {
				logger.info(ex.getMessage());
			}
		}

	}

}
