package dev.kvserver.tidy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the relative links of all Markdown files, with their anchors. */
class LinksTests {

	private static final Pattern SAMPLE = Pattern.compile("(?ms)^ *```.*?^ *```");

	private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\(([^):\\s]+)\\)");

	private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

	@Test
	void everyLinkHasItsTarget() throws IOException {
		List<SourceFile> documents = SourceFile.ofRepository()
			.stream()
			.filter((file) -> file.path().endsWith(".md"))
			.toList();
		assertThat(documents).extracting(SourceFile::path).contains("README.md", "docs/operate/server.md");
		assertThat(brokenLinks(documents)).isEmpty();
	}

	@Test
	void missingFilesAndHeadingsAreFound() {
		SourceFile document = new SourceFile("docs/a.md", """
				## A `title`, too
				[a](#a-title-too) [b](../LICENSE) [c](https://etcd.io) [d](absent.md) [e](a.md#comment)
				```sh
				# comment
				```
				""");
		assertThat(brokenLinks(List.of(document))).containsExactly("docs/a.md: absent.md", "docs/a.md: a.md#comment");
	}

	private static List<String> brokenLinks(List<SourceFile> documents) {
		List<String> anchors = new ArrayList<>();
		for (SourceFile document : documents) {
			find(HEADING, document).forEach((heading) -> anchors.add(document.path() + "#" + anchor(heading)));
		}
		List<String> broken = new ArrayList<>();
		for (SourceFile document : documents) {
			for (String link : find(RELATIVE_LINK, document)) {
				String target = URI.create(document.path()).resolve(link).toString();
				if (link.contains("#") ? !anchors.contains(target) : !Files.exists(SourceFile.root().resolve(target))) {
					broken.add(document.path() + ": " + link);
				}
			}
		}
		return broken;
	}

	/** Returns the first group of each match outside of samples. */
	private static List<String> find(Pattern pattern, SourceFile document) {
		String prose = SAMPLE.matcher(document.text()).replaceAll("");
		return pattern.matcher(prose).results().map((match) -> match.group(1)).toList();
	}

	/** Returns the anchor that GitHub gives a heading. */
	private static String anchor(String heading) {
		return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
	}

}
