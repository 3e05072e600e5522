#!/usr/bin/env python3
"""Converts the output of `tmux capture-pane -p -e` on stdin to SVG. It supports the sixteen colours and bold."""

import html
import re
import sys

COLORS = ["#484f58", "#ff7b72", "#3fb950", "#d29922", "#58a6ff", "#bc8cff", "#39c5cf", "#b1bac4"]
BACKGROUND, FOREGROUND = "#0d1117", "#e6edf3"
WIDTH, HEIGHT, MARGIN = 8.43, 19, 14
CODE = re.compile("\x1b\\[([0-9;]*)m")


def style(codes, before):
    """Returns the colour and weight after these SGR codes."""
    color, bold = before
    for code in (int(code or 0) for code in re.sub("38;5;([0-7])\\b", "3\\1", codes).split(";")):
        if code == 0:
            color, bold = FOREGROUND, False
        elif code == 1:
            bold = True
        elif code == 2:
            color = COLORS[7]
        elif 30 <= code <= 37 or 90 <= code <= 97:
            color = COLORS[code % 10]
        elif code == 39:
            color = FOREGROUND
    return color, bold


def spans(line, current):
    """Returns the pieces of a line, each with its column, and the style at its end."""
    pieces, column = [], 0
    for at, part in enumerate(CODE.split(line)):
        if at % 2:
            current = style(part, current)
        elif part:
            pieces.append((column, part, current))
            column += len(part)
    return pieces, current


def main():
    lines = sys.stdin.read().replace("\x0f", "").rstrip("\n ").split("\n")
    current, texts, columns = (FOREGROUND, False), [], 0
    for row, line in enumerate(lines):
        pieces, current = spans(line, current)
        for column, part, (color, bold) in pieces:
            columns = max(columns, column + len(part.rstrip()))
            weight = ' font-weight="bold"' if bold else ""
            x, y = MARGIN + column * WIDTH, MARGIN + (row + 1) * HEIGHT - 5
            texts.append(f'<text x="{x:.1f}" y="{y}" fill="{color}"{weight}>{html.escape(part)}</text>')
    width, height = columns * WIDTH + 2 * MARGIN, len(lines) * HEIGHT + 2 * MARGIN
    print(f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:.0f}" height="{height}">')
    print(f'<rect width="100%" height="100%" rx="8" fill="{BACKGROUND}"/>')
    print('<g font-family="ui-monospace, Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="14" xml:space="preserve">')
    print("\n".join(texts))
    print("</g>\n</svg>")


main()
