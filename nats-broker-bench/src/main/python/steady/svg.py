"""The few elements of SVG that the plot needs."""
from __future__ import annotations

from html import escape
from typing import Iterable

GREY = "#787f87"  # has the same contrast on white and on a dark page, whose theme an image cannot know


def element(name: str, content: str = "", **attributes: object) -> str:
    """An underscore in the name of an attribute stands for a hyphen."""
    pairs = (f' {key.replace("_", "-")}="{round(value, 2) if isinstance(value, float) else value}"' for key, value in attributes.items())
    return f"<{name}{''.join(pairs)}>{content}</{name}>\n"


def text(x: float, y: float, words: str, **attributes: object) -> str:
    return element("text", escape(words), x=x, y=y, **attributes)


def line(points: Iterable[tuple[float, float]], **attributes: object) -> str:
    return element("polyline", "", points=" ".join(f"{x:.1f},{y:.1f}" for x, y in points), fill="none", **attributes)


def moved(x: float, y: float, parts: Iterable[str]) -> str:
    return element("g", "\n" + "".join(parts), transform=f"translate({x} {y})")


def document(title: str, width: int, height: int, parts: Iterable[str]) -> str:
    return element("svg", "\n" + element("title", escape(title)) + "".join(parts), xmlns="http://www.w3.org/2000/svg", role="img",
                   width=width, height=height, viewBox=f"0 0 {width} {height}", font_family="Helvetica, Arial, sans-serif", font_size=13, fill=GREY)
