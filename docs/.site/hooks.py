"""Adapts pages that are written for a browser of the repository to MkDocs.

The navigation is read from the index. Files and directories that a page links to become pages below "repository", so
the site needs no address of the sources. The Javadoc is copied below "javadoc". Nothing else is published.
"""
import os
import re
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel
from mkdocs.utils import get_relative_url
from pathspec import GitIgnoreSpec

HERE = Path(__file__).resolve().parent
DOCS = HERE.parent
ROOT = DOCS.parent
IGNORED = GitIgnoreSpec.from_lines([".git", *(ROOT / ".gitignore").read_text().splitlines()])
LOGO = ROOT / "modules/server/kv-console/src/main/resources/dev/kvserver/console/web/icon.svg"
JAVADOC = ROOT / "target/reports/apidocs"
ASSETS = [HERE / "style.css", LOGO, ROOT / "target/site/tools/mermaid.min.js"]
IMAGES = {".png", ".svg"}
SAMPLE_OR_LINK = re.compile(r"(?ms)^ *```.*?^ *```|(?<=\]\()(?P<path>[^):#\s]+)(?=[#)])")
LIST_ITEM = re.compile(r"(?m)^ *(-|\d\d?\.) ")
# Matches links, headings and samples as a whole, so that the names within them are skipped.
TYPE_IN_TEXT = re.compile(r"(?s)<(a|h\d|pre)\b.*?</\1>|<code>@?(?P<type>\w+)[^<]*</code>")
# Without nested types, and without names of one word, such as Clock, which other libraries also have.
TYPES = {page.stem: f"javadoc/{page.relative_to(JAVADOC)}" for page in JAVADOC.glob("dev/**/*.html")
         if re.fullmatch(r"([A-Z][a-z0-9]+){2,}", page.stem)}


def on_config(config):
    """Each heading of the index is a section, and the link that begins an item of its list is a page."""
    config.nav = [{"Home": "README.md"}]
    for section in read(DOCS / "README.md").split("\n## ")[1:]:
        links = re.findall(r"(?m)^- \[(.+?)\]\((.+?)\)", section)
        pages = [{title: site_path((DOCS / link).resolve())} for title, link in links]
        config.nav.append({section.splitlines()[0]: pages})
    if not TYPES:
        raise PluginError(f"There is no Javadoc in {JAVADOC}. Run .ci/site without --keep-javadoc")
    config.nav.append({"Javadoc": "javadoc/index.html"})


def on_files(files, config):
    pages = [DOCS / file.src_uri for file in files.documentation_pages()]
    for file in [file for file in files if file.src_dir == config.docs_dir]:
        files.remove(file)
    for asset in ASSETS:
        files.append(File.generated(config, f"assets/{asset.name}", abs_src_path=str(asset)))
    for path in filter(Path.is_file, JAVADOC.rglob("*")):
        # MkDocs would take the licenses in Markdown for pages.
        name = f"javadoc/{path.relative_to(JAVADOC)}" + (".txt" if path.suffix == ".md" else "")
        files.append(File.generated(config, name, abs_src_path=str(path)))
    # The list grows while its links are followed.
    published = list(pages)
    for path in published:
        content = path.read_bytes() if path.suffix in IMAGES else follow_links(path, published)
        inclusion = InclusionLevel.INCLUDED if path in pages else InclusionLevel.NOT_IN_NAV
        files.append(File.generated(config, site_path(path), content=content, inclusion=inclusion))


def on_page_markdown(_markdown, page, **_):
    """The long pages of the reference contain most words, and would come before those that explain them."""
    if page.url.startswith(("reference/", "contribute/")):
        page.meta["search"] = {"boost": 0.3}


def on_page_content(html, page, **_):
    """Links the names of public types to their Javadoc, and adds Mermaid, which would come from another host."""

    def link(match):
        target = TYPES.get(match["type"])
        return f'<a href="{get_relative_url(target, page.url)}">{match[0]}</a>' if target else match[0]

    if page.file.inclusion.is_in_nav():
        check_lists(html, page)
    html = TYPE_IN_TEXT.sub(link, html)
    if 'class="mermaid"' in html:
        html += f'<script src="{get_relative_url("assets/mermaid.min.js", page.url)}"></script>'
    return html


def follow_links(path, published):
    """Returns the page of a path with the links of the site, and adds their targets. MkDocs reports broken ones."""

    def replace(match):
        target = match["path"] and (path.parent / match["path"]).resolve()
        if not target or not in_repository(target):
            return match[0]
        if target not in published:
            published.append(target)
        return os.path.relpath(site_path(target), Path(site_path(path)).parent)

    return SAMPLE_OR_LINK.sub(replace, markdown(path))


def markdown(path):
    if path.suffix == ".md":
        return "\n".join(indent_lists(read(path).splitlines()))
    if path.is_dir():
        children = sorted(child.name for child in path.iterdir() if in_repository(child))
        body = "\n".join(f"- [`{name}`]({path.name}/{name})" for name in children)
    else:
        body = f"````{path.suffix[1:].replace('yml', 'yaml')}\n{read(path)}\n````"
    return f"---\nsearch:\n  exclude: true\n---\n# {path.name}\n\n`{path.relative_to(ROOT)}`\n\n{body}\n"


def indent_lists(lines):
    """Adapts lists that are written for GitHub. MkDocs only continues an item that is indented by four spaces, and
    needs an empty line after an item of several paragraphs."""
    columns, in_sample, in_first_paragraph = [0], False, False
    for line in lines:
        text = line.lstrip(" ")
        while text and len(line) - len(text) < columns[-1]:
            columns.pop()
        in_sample ^= text.startswith("```")
        item = None if in_sample else LIST_ITEM.match(line)
        if item and not in_first_paragraph:
            yield ""
        yield "    " * (len(columns) - 1) + line[columns[-1]:]
        if item:
            columns.append(item.end())
        in_first_paragraph = bool(item or (text and in_first_paragraph))


def check_lists(html, page):
    """Fails if an item has become ordinary text, or if the numbers of a list begin again in its middle."""
    markers = LIST_ITEM.findall(SAMPLE_OR_LINK.sub("", page.markdown))
    if (html.count("<li>"), html.count("<ol>")) != (len(markers), markers.count("1.")):
        raise PluginError(f"The lists of {page.file.src_uri} differ from those in its source")


def site_path(path):
    as_it_is = path.suffix in {".md", *IMAGES}
    if as_it_is and path.is_relative_to(DOCS):
        return str(path.relative_to(DOCS))
    # Many web servers hide names that begin with a dot.
    return f"repository/{path.relative_to(ROOT)}".replace("/.", "/") + ("" if as_it_is else ".md")


def in_repository(path):
    if not path.exists() or not path.is_relative_to(ROOT):
        return False
    return not IGNORED.match_file(str(path.relative_to(ROOT)) + ("/" if path.is_dir() else ""))


def read(path):
    return path.read_text(encoding="utf-8")
