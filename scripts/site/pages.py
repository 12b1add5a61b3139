"""Hooks of MkDocs that build the site from the pages of the repository, at the paths that they have there."""

import posixpath
import re
from pathlib import Path
from typing import Any

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
PATTERNS = [
    "README.md",
    ".github/*.md",
    "docs/**/*.md",
    "docs/images/*",
]
INDEX = "docs/README.md"
# LINK matches a link within the repository. Its groups are the text and the path.
LINK = re.compile(r"\[([^\[\]]*)\]\(([^):#\s]+)(?:#[^)\s]*)?\)")


def resolve(page: str, link: str) -> str:
    """Return the target of a link as a path from the root."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def new_entries(index: str, text: str, seen: set[str]) -> list[Any]:
    """Return the pages that a part of an index is the first to name. A numbered chapter keeps its number and name."""
    entries: list[Any] = []
    for line in text.splitlines():
        number = re.match(r"\d+\. ", line)
        for name, link in LINK.findall(line):
            page = resolve(index, link)
            if page.endswith(".md") and page not in seen:
                seen.add(page)
                entries.append({number[0] + name: page} if number else page)
    return entries


def on_config(config: MkDocsConfig) -> None:
    """Give the navigation a section for each heading of the index."""
    seen = {INDEX}
    nav: list[Any] = [{"About weft": "README.md"}, {"Contents": INDEX}]
    for section in (ROOT / INDEX).read_text("utf-8").split("\n## ")[1:]:
        title, _, text = section.partition("\n")
        nav.append({title: new_entries(INDEX, text, seen)})
    nav.append({"中文": "docs/guide.zh-CN.md"})
    config.nav = nav


def on_files(files: Files, config: MkDocsConfig) -> None:
    """Add the pages and their pictures."""
    for pattern in PATTERNS:
        for path in sorted(ROOT.glob(pattern)):
            name = path.relative_to(ROOT).as_posix()
            files.append(File.generated(config, name, abs_src_path=str(path), inclusion=InclusionLevel.INCLUDED))


def on_page_markdown(markdown: str, page: Page, files: Files, **_: object) -> str:
    """Adapt the Markdown of GitHub."""

    def name_source_file(link: re.Match[str]) -> str:
        target = resolve(page.file.src_uri, link[2])
        if target in files.src_uris or not (ROOT / target).exists():
            return link[0]
        return link[1] if target in link[1] else f"{link[1]} (`{target}`)"

    if page.file.src_uri.startswith(("docs/internals/", "docs/upgrading.md")):
        page.meta["search"] = {"boost": 0.1}  # users look for today's behaviour first
    markdown = LINK.sub(name_source_file, markdown)
    lines = []
    is_code = False
    for line in markdown.splitlines():
        is_code ^= line.startswith("```")
        lines.append(line if is_code else adapt_line(line))
    return "\n".join(lines)


def adapt_line(line: str) -> str:
    """MkDocs needs four spaces inside a list, and no backslash before a bar in the code of a table."""
    if line.startswith("|"):
        line = re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), line)
        return line.replace("\\$", "$").replace("\\<", "&lt;")
    return re.sub(r"^ {2,3}", "    ", line)
