"""Finds what runs in the editor but fails in grading, where Python may be older and stdin is a pipe.

It reads the program, and never runs it. The tables list what Python has gained since 3.9.
"""
import ast
import builtins
import io
import tokenize
import warnings
from collections.abc import Iterator

type Note = tuple[int, str]

NEWER_NAMES = {
    "abc": "update_abstractmethods",
    "base64": "b32hexdecode b32hexencode z85decode z85encode",
    "builtins": "BaseExceptionGroup EncodingWarning ExceptionGroup PythonFinalizationError aiter anext",
    "contextlib": "AsyncContextDecorator aclosing chdir",
    "copy": "replace",
    "dataclasses": "KW_ONLY",
    "datetime": "UTC",
    "enum": "EnumDict EnumType ReprEnum StrEnum global_enum member nonmember property verify",
    "functools": "Placeholder",
    "hashlib": "file_digest",
    "heapq": "heapify_max heappop_max heappush_max heappushpop_max heapreplace_max",
    "inspect": "get_annotations getmembers_static markcoroutinefunction",
    "io": "Reader Writer text_encoding",
    "itertools": "batched pairwise",
    "logging": "getHandlerByName getHandlerNames getLevelNamesMapping",
    "math": "cbrt exp2 fma sumprod",
    "operator": "call is_none is_not_none",
    "os": "process_cpu_count",
    "random": "binomialvariate",
    "re": "NOFLAG PatternError",
    "sys": "exception monitoring orig_argv stdlib_module_names",
    "types": "EllipsisType NoneType NotImplementedType UnionType get_original_bases",
    "typing": """Concatenate LiteralString Never NoDefault NotRequired ParamSpec ReadOnly Required Self TypeAlias
        TypeAliasType TypeGuard TypeIs TypeVarTuple Unpack assert_never assert_type dataclass_transform override reveal_type""",
    "uuid": "MAX NIL uuid6 uuid7 uuid8",
    "warnings": "deprecated",
}
NEWER_METHODS = ("add_note", "bit_count")
NEWER_KEYWORDS = {
    "builtins.map": "strict",
    "builtins.zip": "strict",
    "dataclasses.dataclass": "kw_only match_args slots weakref_slot",
    "dataclasses.field": "doc kw_only",
    **{f"bisect.{name}{side}": "key" for name in ("bisect", "insort") for side in ("", "_left", "_right")},
}
TYPES = ("bool", "bytes", "dict", "float", "frozenset", "int", "list", "set", "str", "tuple")
TYPE_MODULES = ("collections", "collections.abc", "typing")
TYPE_FACTORIES = ("collections.namedtuple", "typing.NamedTuple", "typing.NewType", "typing.TypeVar", "typing.TypedDict")
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


def newer_syntax(source: str, version: tuple[int, ...]) -> Iterator[Note]:
    """The parser reports only the first such construct, and knows nothing of the older rules for f-strings."""
    try:
        ast.parse(source, feature_version=version)
    except SyntaxError as error:
        # The error of a compound statement is at its end.
        kinds = {"Pattern matching": ast.Match, "Except expressions": ast.TryStar}
        kind = next((kind for start, kind in kinds.items() if error.msg.startswith(start)), ())
        line = min((node.lineno for node in ast.walk(ast.parse(source)) if isinstance(node, kind)), default=error.lineno)
        yield line, f"cannot read this line. {error.msg[0].upper()}{error.msg[1:]}."


def newer_f_strings(source: str) -> Iterator[Note]:
    """Before 3.12, an f-string was read as an ordinary string first (PEP 701)."""
    quotes: list[str] = []
    for kind, text, (line, _), (last_line, _), _ in tokenize.generate_tokens(io.StringIO(source).readline):
        if kind == tokenize.FSTRING_END:
            quotes.pop()
        # The text between the braces belongs to the innermost f-string, and is code only to those around it.
        outer = quotes[:-1] if kind == tokenize.FSTRING_MIDDLE else quotes
        if any(quote in text for quote in outer):
            yield line, "cannot reuse the quotes of an f-string inside its braces. Use the other kind of quotes there."
        elif outer and "\\" in text:
            yield line, "allows no backslash inside the braces of an f-string. Compute that value before."
        elif outer and (kind == tokenize.COMMENT or (kind == tokenize.NL or last_line > line) and min(map(len, outer)) == 1):
            yield line, "allows no comment or line break inside the braces of an f-string."
        if kind == tokenize.FSTRING_START:
            quotes.append(text.lstrip("fFrR"))


def bound_by(statement: ast.AST) -> Iterator[str]:
    if isinstance(statement, (*FUNCTIONS, ast.ClassDef)):
        yield statement.name
    elif isinstance(statement, ast.alias):
        yield (statement.asname or statement.name).partition(".")[0]
    elif isinstance(statement, ast.Name) and isinstance(statement.ctx, ast.Store):
        yield statement.id
    else:
        for child in ast.iter_child_nodes(statement):
            yield from bound_by(child)


def annotation_notes(annotation: ast.expr, known: set[str]) -> Iterator[Note]:
    for node in ast.walk(annotation):
        if isinstance(node, ast.Name) and node.id not in known and "*" not in known:
            yield node.lineno, f"evaluates this annotation before `{node.id}` is defined. Put the annotation in quotes."
        elif isinstance(node, ast.BinOp):
            yield node.lineno, "cannot combine types with an operator such as `|`. Put the annotation in quotes."
        elif isinstance(node, ast.Call) and getattr(node.func, "id", None) in TYPES and node.args:
            yield node.lineno, "evaluates this annotation, and the call fails. A type takes square brackets."


def eager_annotations(body: list[ast.stmt], known: set[str], is_function: bool = False) -> Iterator[Note]:
    """Before 3.14, annotations were evaluated where they stand, except those of local variables (PEP 649)."""
    for statement in body:
        if isinstance(statement, FUNCTIONS):
            parameters = [node.annotation for node in ast.walk(statement.args) if isinstance(node, ast.arg)]
            for annotation in filter(None, [*parameters, statement.returns]):
                yield from annotation_notes(annotation, known)
            # The body runs later, when any name may be defined.
            yield from eager_annotations(statement.body, {"*"}, True)
        elif isinstance(statement, ast.ClassDef):
            yield from eager_annotations(statement.body, set(known))
        elif isinstance(statement, ast.AnnAssign) and not is_function:
            yield from annotation_notes(statement.annotation, known)
        else:
            for block in ("body", "orelse", "finalbody"):
                yield from eager_annotations(getattr(statement, block, []), known, is_function)
        known.update(bound_by(statement))


class Names:
    """Resolves an expression to a name in the standard library, such as `bisect.insort`."""

    def __init__(self, tree: ast.Module) -> None:
        own = {name for node in ast.walk(tree) if isinstance(node, ast.stmt) for name in bound_by(node)}
        self.full = {name: f"builtins.{name}" for name in vars(builtins).keys() - own}
        for node in ast.walk(tree):
            if isinstance(node, (ast.Import, ast.ImportFrom)):
                prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
                self.full.update({alias.asname or alias.name: prefix + alias.name for alias in node.names})

    def of(self, node: ast.AST) -> str:
        if isinstance(node, ast.Attribute):
            return f"{self.of(node.value)}.{node.attr}"
        return self.full.get(node.id, "") if isinstance(node, ast.Name) else ""


def newer_library(tree: ast.Module, names: Names) -> Iterator[Note]:
    for node in ast.walk(tree):
        is_import = isinstance(node, ast.ImportFrom)
        for full in [f"{node.module}.{alias.name}" for alias in node.names] if is_import else [names.of(node)]:
            module, _, name = full.rpartition(".")
            if name in NEWER_NAMES.get(module, "").split() or name in NEWER_METHODS:
                yield node.lineno, f"does not have `{name}`."
        if isinstance(node, ast.Subscript) and any(isinstance(one, ast.Starred) for one in getattr(node.slice, "elts", [])):
            if node.slice.col_offset == node.slice.elts[0].col_offset:
                yield node.lineno, "needs parentheses around an index with `*`."
        if not isinstance(node, ast.Call):
            continue
        function, given = names.of(node.func), [keyword.arg for keyword in node.keywords]
        for keyword in NEWER_KEYWORDS.get(function, "").split():
            if keyword in given:
                yield node.lineno, f"has no `{keyword}=` in `{function.rpartition('.')[2]}`."
        if function.endswith((".from_bytes", ".to_bytes")) and len(node.args) < 2 and "byteorder" not in given:
            yield node.lineno, 'needs a byte order here, such as "big".'
        if function in ("builtins.isinstance", "builtins.issubclass") and isinstance(node.args[-1] if node.args else None, ast.BinOp):
            yield node.lineno, "cannot combine types with `|`. Use a tuple of types."


def evaluated(node: ast.AST) -> Iterator[ast.AST]:
    """Like `ast.walk`, but in the order of the source, and without annotations, which have their own check."""
    yield node
    annotations = (getattr(node, "annotation", None), getattr(node, "returns", None))
    for child in ast.iter_child_nodes(node):
        if child not in annotations:
            yield from evaluated(child)


def type_unions(tree: ast.Module, names: Names) -> Iterator[Note]:
    """Before 3.10, `|` did not combine types (PEP 604), as in an alias. Sets, dictionaries and numbers always had it."""
    own: set[str] = set()

    def is_union(node: ast.AST) -> bool:
        if not (isinstance(node, ast.BinOp) and isinstance(node.op, ast.BitOr)):
            return False
        return any(is_type(side) or isinstance(side, ast.Constant) and side.value is None for side in (node.left, node.right))

    def is_type(node: ast.AST) -> bool:
        if isinstance(node, ast.Subscript):
            return is_type(node.value)
        if isinstance(node, ast.Call):
            return names.of(node.func) in TYPE_FACTORIES
        module, _, name = names.of(node).rpartition(".")
        is_class = module == "builtins" and isinstance(getattr(builtins, name, None), type)
        return is_class or module in TYPE_MODULES or getattr(node, "id", None) in own or is_union(node)

    for node in evaluated(tree):
        if isinstance(node, ast.ClassDef):
            own.add(node.name)
        elif isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value:
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            change = own.update if is_type(node.value) else own.difference_update
            change(target.id for target in targets if isinstance(target, ast.Name))
        elif is_union(node):
            yield node.lineno, "cannot combine types with `|`. Use `typing.Union` or `typing.Optional`."


def process_hazards(tree: ast.Module, names: Names) -> Iterator[Note]:
    for node in ast.walk(tree):
        function = names.of(node.func) if isinstance(node, ast.Call) else ""
        if function == "builtins.breakpoint":
            yield node.lineno, "In grading, `breakpoint()` stops the node. Remove it."
        elif function == "time.sleep":
            yield node.lineno, "In grading, `time.sleep` counts towards the time limit, and no round passes during it. Remove it."


def notes_on(source: str, oldest: str) -> list[Note]:
    """One note for each line that may fail, in order. There are none if this Python cannot read the program either."""
    source = source.removeprefix("\ufeff")
    with warnings.catch_warnings(action="ignore"):
        try:
            tree = ast.parse(source)
        except (SyntaxError, ValueError, RecursionError, MemoryError):
            return []
        names = Names(tree)
        is_lazy = names.full.get("annotations") == "__future__.annotations"
        newer = [
            *newer_syntax(source, tuple(map(int, oldest.split(".")))),
            *newer_f_strings(source),
            *([] if is_lazy else eager_annotations(tree.body, set(vars(builtins)))),
            *newer_library(tree, names),
            *type_unions(tree, names),
        ]
    notes = [*process_hazards(tree, names), *((line, f"Grading may use Python {oldest}, which {text}") for line, text in newer)]
    return sorted(dict(reversed(notes)).items())
