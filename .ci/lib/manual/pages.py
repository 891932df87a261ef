"""The code blocks of the pages whose commands are run."""

import re
import textwrap
from dataclasses import dataclass
from pathlib import Path

PAGES = ("migration", "moving-from-nats-server", "operations", "disaster-recovery", "clustering", "leaf-nodes", "security", "operator-mode", "auth-callout", "spring-boot")
FENCED = re.compile(r"^ *```([^\n]*)\n(.*?)^ *```$", re.M | re.S)
# Other tests check these, or they are no input of a program. A block in any other language counts as commands.
NO_COMMANDS = ("java", "yaml", "js", "mermaid")


@dataclass
class Block:
    page: str
    line: int
    language: str
    text: str
    is_used: bool = False

    def must_be_used(self) -> bool:
        """Commands, and configurations that name another server. A second word after the language marks what cannot run here."""
        if not self.language:
            return "://" in self.text or re.search(r"^(\$ |\./|(nats|nats-server|nsc|curl) )", self.text, re.M) is not None
        return self.language not in NO_COMMANDS and " " not in self.language

    def commands(self) -> list[tuple[str, str]]:
        """Each command, with the output that a `console` block shows for it."""
        if self.language != "console":
            return [(line, "") for line in re.split(r"(?<!\\)\n", self.text) if line]
        return [tuple(part.split("\n", 1)) for part in re.split(r"^\$ ", self.text, flags=re.M)[1:]]

    def __str__(self) -> str:
        return f"docs/{self.page}.md:{self.line}"


class Manual:
    def __init__(self, docs: Path):
        self.blocks = []
        for page in PAGES:
            text = (docs / f"{page}.md").read_text(encoding="utf-8")
            for found in FENCED.finditer(text):
                self.blocks.append(Block(page, text.count("\n", 0, found.start()) + 1, found[1], textwrap.dedent(found[2])))

    def use(self, page: str, part: str) -> Block:
        """The only block of the page that contains the text."""
        found = [block for block in self.blocks if block.page == page and part in block.text]
        if len(found) != 1:
            raise AssertionError(f"docs/{page}.md has {len(found)} blocks with '{part}', but the scenario needs exactly one")
        found[0].is_used = True
        return found[0]

    def unused(self) -> list[Block]:
        return [block for block in self.blocks if block.must_be_used() and not block.is_used]
