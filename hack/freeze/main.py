#!/usr/bin/env python3
"""Records the interfaces of the checked-out release, for tests/cli/compatibility and tests/rust_api.rs.

Usage: hack/freeze/main.py tests/releases/NAME

It writes command-lines.txt, findings.txt, roles.txt, rust_api.rs and schemas.txt, and overwrites nothing.
rustdoc's JSON is unstable: this program reads that of Rust 1.95.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

sys.dont_write_bytecode = True

from rust_api import Checks
from rust_syntax import Json

HERE = Path(__file__).resolve().parent
# The arguments of `rbac` that the documentation recommends, besides the single verbs.
COMBINED_ROLES = [
    "apply.diff",
    "backup.diff",
    "tls.status",
    "znode.anonymous",
    "create restore update delete",
    *(f"{verb} tls" for verb in ["create", "scale", "restart", "update", "replace", "user", "delete"]),
    *(f"{verb} tls.status" for verb in ["status", "check", "exec", "top", "monitoring", "backup", "diff", "znode"]),
]


@dataclass
class Build:
    source: Path
    binary: str
    library: str
    # The flags with which rustc and rustdoc find the compiled dependencies.
    flags: list[str]


def run(*command: str | Path, **variables: str) -> str:
    result = subprocess.run(command, capture_output=True, text=True, env=os.environ | variables, check=False)
    if result.returncode:
        sys.exit(f"{command[0]} failed:\n{result.stderr}")
    return result.stdout


def build() -> Build:
    """Builds the plugin as the tests do, so that their dependencies are reused."""
    output = run("cargo", "test", "--locked", "--no-run", "--test=rust_api", "--message-format=json")
    artifacts = [it for it in map(json.loads, output.splitlines()) if it["reason"] == "compiler-artifact"]
    built = [(it["package_id"], file) for it in artifacts for file in it["filenames"] if file.endswith(".rlib")]
    host = run("rustc", "--print=host-tuple").strip()
    graph = json.loads(run("cargo", "metadata", "--locked", "--format-version=1", "--filter-platform", host))["resolve"]
    library = dict(built)[graph["root"]]
    # A dependency that a macro also uses is built twice. Prefer the build that the library links.
    linked = run("rustc", "-Zls=root", library, RUSTC_BOOTSTRAP="1")
    libraries = dict(sorted(built, key=lambda it: Path(it[1]).stem.removeprefix("lib") in linked))
    direct = next(it["deps"] for it in graph["nodes"] if it["id"] == graph["root"])
    direct = [it for it in direct if any(each["kind"] is None for each in it["dep_kinds"])]
    flags = [f"--extern={it['name']}={libraries[it['pkg']]}" for it in direct]
    flags += ["--edition=2024", f"-Ldependency={Path(libraries[direct[0]['pkg']]).parent}"]
    binary = next(it["executable"] for it in artifacts if it["target"]["kind"] == ["bin"])
    return Build(Path.cwd(), binary, library, flags)


def rust_api(release: Build) -> Iterator[str]:
    # rustdoc runs without cargo, which would rebuild dependencies when RUSTC_BOOTSTRAP changes.
    flags = ["-Zunstable-options", "--output-format=json", "--document-hidden-items", "--crate-name=kubectl_zk", "-o-"]
    version = {f"CARGO_PKG_VERSION{part}": "0" for part in ["", "_MAJOR", "_MINOR"]}
    crate = run("rustdoc", release.source / "src/lib.rs", *flags, *release.flags, RUSTC_BOOTSTRAP="1", **version)
    yield from Checks(json.loads(crate)).source().splitlines()


def command_lines(release: Build) -> Iterator[str]:
    yield "# COMMAND: ARGUMENTS | ARGUMENTS | ... An empty alternative is the command alone, and GLOBAL stands for the"
    yield "# alternatives in its own line. The parser accepted each line. Values are placeholders: no line is run."
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "command-lines")
        run("rustc", HERE / "command_lines.rs", f"--extern=kubectl_zk={release.library}", *release.flags, "-o", program)
        yield from run(program).splitlines()


def findings(release: Build) -> Iterator[str]:
    yield "# The headings of docs/findings.md, which a test holds equal to the finding ids."
    for section in (release.source / "docs/findings.md").read_text().split("\n## ")[1:]:
        yield f"{section.splitlines()[0]}: {' '.join(re.findall(r'(?m)^### (.*)', section))}"


def schemas(release: Build) -> Iterator[str]:
    def without_prose(schema: Json) -> Json:
        return {key: it for key, it in schema.items() if not (key in ("description", "$schema") and isinstance(it, str))}

    yield "# docs/schemas/NAME.schema.json without descriptions and $schema, as NAME: SCHEMA."
    for file in sorted(release.source.glob("docs/schemas/*.schema.json")):
        schema = json.loads(file.read_text(), object_hook=without_prose)
        yield f"{file.name.split('.')[0]}: {json.dumps(schema, separators=(',', ':'))}"


def roles(release: Build) -> Iterator[str]:
    yield "# The rules that the binary printed for `rbac ARGUMENTS -o json`, as ARGUMENTS: VERBS RESOURCES [NAMES] | ..."
    yield "# A name with {id} stands for 25 names, with the ids 1 to 25."
    verbs = re.findall(r"(?m)^## ([a-z-]+)$", (release.source / "docs/rbac.md").read_text())
    for role in verbs + COMBINED_ROLES:
        for arguments in [role] if role == "adopt" else [role, f"{role} --ensemble zk"]:
            printed = json.loads(run(release.binary, "rbac", *arguments.split(), "-ndefault", "-ojson"))
            yield f"{arguments}: {' | '.join(map(rule, printed.get('items', [printed])[0]['rules']))}"


def rule(printed: Json) -> str:
    resources = [f"{it}.{group}".rstrip(".") for group in printed["apiGroups"] for it in printed["resources"]]
    names = printed.get("resourceNames", [])

    def abbreviate(name: str) -> str:
        pattern = re.sub(r"\d+", "{id}", name, count=1)
        return pattern if all(pattern.format(id=number) in names for number in range(1, 26)) else name

    return " ".join(map(",".join, [printed["verbs"], resources, dict.fromkeys(map(abbreviate, names))])).strip()


def record(release: Build, folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    for name, comment, lines in [
        ("findings.txt", "#", findings),
        ("schemas.txt", "#", schemas),
        ("roles.txt", "#", roles),
        ("command-lines.txt", "#", command_lines),
        ("rust_api.rs", "//", rust_api),
    ]:
        if (folder / name).exists():
            print(f"{folder / name} exists and is kept", file=sys.stderr)
        else:
            header = f"{comment} Generated by hack/freeze from release {folder.name}. Do not edit or regenerate it."
            (folder / name).write_text("\n".join([header, *lines(release), ""]))


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    destination = Path(sys.argv[1]).resolve()
    os.chdir(HERE.parent.parent)
    record(build(), destination)
