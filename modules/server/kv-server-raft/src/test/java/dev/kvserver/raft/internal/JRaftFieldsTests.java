package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

import com.alipay.sofa.jraft.core.NodeImpl;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class JRaftFieldsTests {

	@Test
	void missingFieldIsReportedWithItsClassAndTheVersion() {
		assertThatIllegalStateException().isThrownBy(() -> JRaftFields.resolve(NodeImpl.class, "gone", long.class))
			.withMessage("%s has no accessible field 'long gone' (expected: SOFAJRaft %s)", NodeImpl.class.getName(),
					JRaftFields.VERSION);
	}

	@Test
	void fieldOfAnotherTypeIsReported() {
		assertThatIllegalStateException().isThrownBy(() -> JRaftFields.resolve(NodeImpl.class, "conf", String.class))
			.withMessageContaining("'String conf'");
	}

	/** An update has to follow docs/contribute/sofajraft.md. */
	@Test
	void workaroundsWereCheckedForTheVersionOfTheLibrary() throws IOException {
		Properties library = new Properties();
		try (InputStream in = getClass()
			.getResourceAsStream("/META-INF/maven/com.alipay.sofa/jraft-core/pom.properties")) {
			library.load(in);
		}
		assertThat(library).containsEntry("version", JRaftFields.VERSION);
	}

}
