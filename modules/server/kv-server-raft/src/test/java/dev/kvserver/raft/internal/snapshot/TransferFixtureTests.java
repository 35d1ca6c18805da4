package dev.kvserver.raft.internal.snapshot;

import java.util.HexFormat;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import dev.kvserver.testing.FormatFixtures;

/** The frozen parts of a snapshot transfer. Its files are those of a data directory. */
class TransferFixtureTests {

	@Test
	void parts() throws Exception {
		FormatFixtures.checkDefinitions("peer-snapshot-parts",
				Stream.of(PartKind.values())
					.map((kind) -> kind + " " + HexFormat.of().formatHex(kind.with(new byte[] { 0x7f })))
					.toList());
	}

}
