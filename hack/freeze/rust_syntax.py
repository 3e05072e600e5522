"""Prints the types, bounds and generics of rustdoc's JSON as Rust source."""

from typing import Any

Json = Any

# The crates through which users reach these ones.
FACADES = {
    "alloc": "std",
    "core": "std",
    "clap_builder": "clap",
    "futures_core": "futures",
    "kube_client": "kube",
    "serde_core": "serde",
}


def variant(value: Json) -> tuple[str, Json]:
    """Returns the name and the content of a serialized enum."""
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


def angled(parts: list[str]) -> str:
    return f"<{', '.join(parts)}>" if parts else ""


def tupled(parts: list[str]) -> str:
    return f"({', '.join(parts)}{',' * (len(parts) == 1)})"


def foreign_path(path: list[str]) -> list[str]:
    """Returns the public path of a dependency's item. rustdoc gives that of its definition, which is often private."""
    crate, modules, name = FACADES.get(path[0], path[0]), path[1:-1], path[-1]
    if crate in ("clap", "jiff", "schemars", "serde", "serde_json"):
        return [crate, name]
    if crate == "k8s_openapi":
        return [crate, *modules[1:-1], name]
    return [crate, *modules[:1], name]


class Printer:
    """Prints types by short names, and collects the imports that these need."""

    def __init__(self, crate: Json, paths: dict[int, list[list[str]]]) -> None:
        self.crate = crate
        self.paths = paths
        self.imports: dict[str, list[str]] = {}

    def name(self, item: int) -> str:
        """Imports an item. If its name is taken, the names of its modules are prepended."""
        path = self.paths[item][0] if item in self.paths else foreign_path(self.crate["paths"][str(item)]["path"])
        names = ("_".join(path[-length:]) for length in range(1, len(path) + 1))
        return next(name for name in names if self.imports.setdefault(name, path) == path)

    def path(self, path: Json, constraints: tuple[str, ...] = ()) -> str:
        """Prints a path with its arguments, or `_` for a type of this crate that has no public path."""
        if path["id"] not in self.paths and self.crate["paths"][str(path["id"])]["crate_id"] == 0:
            return "_"
        name = self.name(path["id"])
        kind, args = variant(path["args"] or "none")
        if kind == "parenthesized":
            return f"{name}({', '.join(map(self.type, args['inputs']))}){self.output(args)}"
        parts = []
        if args:
            parts += map(self.type, args["args"])
            parts += [f"{it['name']} = {self.type(it['binding']['equality'])}" for it in args["constraints"]]
        return name + angled([*parts, *constraints])

    def output(self, signature: Json) -> str:
        return f" -> {self.type(signature['output'])}" if signature["output"] else ""

    def type(self, value: Json) -> str:
        """Prints a type, a generic argument or a bound. An elided lifetime is printed as `'_`."""
        kind, it = variant(value)
        match kind:
            case "primitive" | "generic" | "lifetime" | "outlives":
                return it
            case "type":
                return self.type(it)
            case "resolved_path":
                return self.path(it)
            case "tuple":
                return tupled([self.type(part) for part in it])
            case "slice":
                return f"[{self.type(it)}]"
            case "array":
                return f"[{self.type(it['type'])}; {it['len']}]"
            case "borrowed_ref":
                lifetime, target = it["lifetime"] or "'_", self.type(it["type"])
                return f"&{lifetime} {'mut ' * it['is_mutable']}{f'({target})' if ' + ' in target else target}"
            case "impl_trait":
                return f"impl {self.bounds(it)}"
            case "dyn_trait":
                traits = [self.type({"trait_bound": bound}) for bound in it["traits"]]
                return "dyn " + " + ".join(filter(None, [*traits, it["lifetime"]]))
            case "trait_bound":
                return self.binder(it) + "?" * (it.get("modifier") == "maybe") + self.path(it["trait"])
            case "function_pointer":
                inputs = ", ".join(self.type(argument) for _, argument in it["sig"]["inputs"])
                return f"{self.binder(it)}fn({inputs}){self.output(it['sig'])}"
        raise NotImplementedError(value)

    def binder(self, value: Json) -> str:
        names = [it["name"] for it in value["generic_params"]]
        return f"for{angled(names)} " if names else ""

    def bounds(self, bounds: list[Json]) -> str:
        return " + ".join(map(self.type, bounds))

    def generics(self, *scopes: Json) -> tuple[list[str], str]:
        """Returns the parameters and the `where` clause of nested scopes, such as an `impl` and its method."""
        lifetimes, others, predicates = [], [], []
        for scope in scopes:
            for parameter in scope["params"]:
                name, (kind, it) = parameter["name"], variant(parameter["kind"])
                if kind == "lifetime":
                    lifetimes.append(name)
                    predicates += [f"{name}: {other}" for other in it["outlives"]]
                elif kind == "const":
                    others.append(f"const {name}: {self.type(it['type'])}")
                elif not it["is_synthetic"]:
                    others.append(name)
                    predicates += [f"{name}: {self.bounds(it['bounds'])}"] * bool(it["bounds"])
            for predicate in scope["where_predicates"]:
                it = predicate["bound_predicate"]
                predicates.append(f"{self.binder(it)}{self.type(it['type'])}: {self.bounds(it['bounds'])}")
        return lifetimes + others, f" where {', '.join(predicates)}" if predicates else ""
