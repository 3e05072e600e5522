"""Turns rustdoc's JSON into a program that uses the whole public API. tests/rust_api.rs type-checks it."""

import itertools
import re
from collections import defaultdict
from collections.abc import Iterator

from rust_syntax import Json, Printer, angled, tupled, variant

# Stable Rust cannot name these traits.
UNSTABLE = {"Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}
# tests/rust_api.rs abbreviates these as `Auto`.
AUTO = {"Send", "Sync", "Unpin", "UnwindSafe", "RefUnwindSafe"}
INFERRED = re.compile(r"(?<!')\b_\b")
NO_GENERICS: Json = {"params": [], "where_predicates": []}


class Checks:
    """Each method yields lines of Rust. `fn _` stands for a function that `source` numbers."""

    def __init__(self, crate: Json) -> None:
        self.items: dict[int, Json] = {int(key): item for key, item in crate["index"].items()}
        self.paths: dict[int, list[list[str]]] = defaultdict(list)
        self.checked_impls: set[int] = set()
        self.walk(crate["root"], ["kubectl_zk"])
        for item, paths in self.paths.items():
            definition = crate["paths"][str(item)]["path"]
            paths.sort(key=lambda path: (path != definition, path[-1] != definition[-1], path))
        self.rust = Printer(crate, self.paths)

    def walk(self, item: int, path: list[str]) -> None:
        """Records every public path, including those through aliases of modules."""
        self.paths[item].append(path)
        for child in self.items[item]["inner"].get("module", {}).get("items", []):
            target = self.items[child]["inner"].get("use", self.items[child])
            if target.get("is_glob"):
                raise NotImplementedError(target)
            self.walk(target["id"], [*path, target["name"]])

    def source(self) -> str:
        lines = [line for item in sorted(self.paths, key=self.paths.__getitem__) for line in self.item(item)]
        modules = defaultdict(list)
        for name, (*module, original) in sorted(self.rust.imports.items()):
            modules["::".join(module)].append(name if name == original else f"{original} as {name}")
        for item, paths in self.paths.items():
            for *module, name in paths if "module" in self.items[item]["inner"] else []:
                if module:
                    modules["::".join(module)].append(f"{name} as _")
        imports = [f"use {module}::{{{', '.join(names)}}};" for module, names in sorted(modules.items())]
        text = "\n".join(imports + lines).replace("&'_ ", "&").replace("kubectl_zk::", "zk::")
        numbers = itertools.count(1)
        return "use kubectl_zk as zk;\n" + re.sub(r"\bfn _\b", lambda _: f"fn _{next(numbers)}", text) + "\n"

    def item(self, item: int) -> Iterator[str]:
        kind, it = variant(self.items[item]["inner"])
        paths = ["::".join(path) for path in self.paths[item]]
        match kind:
            case "function":
                yield from (self.call(path, it) for path in paths)
            case "constant":
                yield from (f"const _: {self.rust.type(it['type'])} = {path};" for path in paths)
            case "struct" | "enum" | "type_alias":
                yield from self.type(item, paths[1:])
            case "trait":
                yield from self.trait(self.rust.name(item), it, paths[1:])
            case _ if kind != "module":
                raise NotImplementedError(paths)

    def type(self, item: int, aliases: list[str]) -> Iterator[str]:
        kind, it = variant(self.items[item]["inner"])
        name = self.rust.name(item)
        parameters, where = self.rust.generics(it["generics"])
        arguments = angled(parameters)
        body = [f"is::<&{alias}{arguments}>(it);" for alias in aliases]
        if kind == "type_alias":
            body.append(f"is::<&{self.rust.type(it['type'])}>(it);")
        elif kind == "struct":
            body.append(f"match it {{ {self.arm(name, self.items[item])} }}")
        else:
            variants = [self.items[each] for each in it["variants"]]
            arms = [self.arm(f"{name}::{each['name']}", each) for each in variants]
            arms += ["_ => ()"] * ("non_exhaustive" in self.items[item]["attrs"])
            body.append(f"match it {{ {', '.join(arms)} }}")
            for each in variants:
                if number := each["inner"]["variant"]["discriminant"]:
                    yield f"const _: () = assert!({name}::{each['name']} as i128 == {number['value']});"
        line = f"fn _{arguments}(it: &{name}{arguments}){where} {{ {' '.join(body)} }}"
        yield with_self(line, name + arguments)
        yield from self.impls(it.get("impls", []))

    def arm(self, name: str, item: Json) -> str:
        """Matches a struct or a variant. The pattern has `..` only if a user's pattern needs it."""
        kind, shape = variant(variant(item["inner"])[1]["kind"])
        ids = shape if kind == "tuple" else shape["fields"] if shape else []
        fields = [self.items[each] for each in ids if each is not None]
        has_private = None in ids if kind == "tuple" else shape and shape["has_stripped_fields"]
        names = [f"_{it['name']}" if kind == "tuple" else it["name"] for it in fields]
        if has_private or "non_exhaustive" in item["attrs"]:
            bindings = [f"{it[1:]}: {it}" if kind == "tuple" else it for it in names]
            name += f" {{ {', '.join([*bindings, '..'])} }}"
        elif shape is not None:
            name += f"({', '.join(names)})" if kind == "tuple" else f" {{ {', '.join(names)} }}"
        types = [f"&{self.rust.type(it['inner']['struct_field'])}" for it in fields]
        return f"{name} => " + (f"is::<{tupled(types)}>({tupled(names)})" if fields else "()")

    def impls(self, ids: list[int]) -> Iterator[str]:
        """Calls the inherent methods, and returns the type as `impl Trait` for each of its traits."""
        bounds = defaultdict(set)
        for item in ids:
            it = self.items[item]["inner"]["impl"]
            if item in self.checked_impls or it["blanket_impl"] or it["is_negative"]:
                continue
            self.checked_impls.add(item)
            owner = self.rust.type(it["for"])
            members = [(self.items[each]["name"], *variant(self.items[each]["inner"])) for each in it["items"]]
            if not it["trait"]:
                for name, kind, member in members:
                    if kind == "function":
                        yield with_self(self.call(f"<Self>::{name}", member, it["generics"]), owner)
                    else:
                        yield with_self(f"const _: {self.rust.type(member['type'])} = <Self>::{name};", owner)
            elif it["trait"]["path"].split("::")[-1] not in UNSTABLE:
                types = [(name, member["type"]) for name, kind, member in members if kind == "assoc_type"]
                bound = self.rust.path(it["trait"], tuple(f"{name} = {self.rust.type(to)}" for name, to in types))
                parameters, where = self.rust.generics(it["generics"])
                if "'_" in bound:
                    bound, parameters = bound.replace("'_", "'any"), ["'any", *parameters]
                bounds[angled(parameters), owner, where].add(bound)
        for (generics, owner, where), traits in bounds.items():
            traits = traits - AUTO | {"Auto"} if AUTO <= traits else traits
            yield with_self(f"fn _{generics}(it: Self) -> impl {' + '.join(sorted(traits))}{where} {{ it }}", owner)

    def call(self, path: str, function: Json, outer: Json = NO_GENERICS) -> str:
        """Calls a function from another one that has its released signature."""
        header, inputs = function["header"], function["sig"]["inputs"]
        parameters, where = self.rust.generics(outer, function["generics"])
        types = [self.rust.type(argument) for _, argument in inputs]
        output = self.rust.output(function["sig"])
        if inputs and inputs[0][0] == "self" and "'_" in types[0] and "'_" in output:
            # A method's result borrows from `self`, which a free function has to spell out.
            parameters.insert(0, "'it")
            types[0], output = types[0].replace("'_", "'it"), output.replace("'_", "'it")
        # A signature cannot contain `_`, so such arguments and results are typed in the body.
        names = [f"any::<{it}>()" if INFERRED.search(it) else chr(ord("a") + index) for index, it in enumerate(types)]
        declared = ", ".join(f"{name}: {argument}" for name, argument in zip(names, types) if name.isalpha())
        qualifier = "const " * header["is_const"] + "async " * header["is_async"]
        body = f"{path}({', '.join(names)}){'.await' * header['is_async']}"
        if INFERRED.search(output):
            body, output = f"is::<{output.removeprefix(' -> ')}>({body})", ""
        return f"{qualifier}fn _{angled(parameters)}({declared}){output}{where} {{ {body} }}"

    def trait(self, name: str, trait: Json, aliases: list[str]) -> Iterator[str]:
        """Implements a trait with its required methods and with all methods, unless a blanket `impl` covers it."""
        implied = [name, *aliases, *map(self.rust.type, trait["bounds"])]
        yield f"fn _(it: impl {name}) -> impl {' + '.join(implied)} {{ it }}"
        if trait["is_dyn_compatible"]:
            yield f"fn _(_: &dyn {name}) {{}}"
        yield from self.impls(trait["implementations"])
        required, provided = [], []
        for item in map(self.items.__getitem__, trait["items"]):
            it = item["inner"]["function"]
            parameters, where = self.rust.generics(it["generics"])
            inputs = ", ".join(f"{argument}: {self.rust.type(of)}" for argument, of in it["sig"]["inputs"])
            signature = f"fn {item['name']}{angled(parameters)}({inputs}){self.rust.output(it['sig'])}{where}"
            (provided if it["has_body"] else required).append(f"{signature} {{ loop {{}} }}")
        if not any("generic" in self.items[each]["inner"]["impl"]["for"] for each in trait["implementations"]):
            for methods in required, required + provided:
                yield f"const _: () = {{ struct Own; impl {name} for Own {{ {' '.join(methods)} }} }};"


def with_self(line: str, owner: str) -> str:
    return re.sub(r"\bSelf\b", owner, line)
