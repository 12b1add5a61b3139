"""Reads and writes files with pyarrow or pyspark: peer.py arrow|spark TASKS. See Task in peer.go."""

import base64
import datetime
import decimal
import json
import shutil
import sys
from collections.abc import Callable, Iterable
from importlib import import_module
from pathlib import Path
from typing import Any

Json = dict[str, Any]
INSTANT = "timestamp with local time zone"

# For each primitive type of Hive: its name in Arrow, and the parser of its values.
PRIMITIVES: dict[str, tuple[str, Callable[[str], Any]]] = {
    "boolean": ("bool", lambda text: text == "true"),
    "tinyint": ("int8", int),
    "smallint": ("int16", int),
    "int": ("int32", int),
    "bigint": ("int64", int),
    "float": ("float32", float),
    "double": ("float64", float),
    "decimal": ("", decimal.Decimal),
    "string": ("string", str),
    "char": ("string", str),
    "varchar": ("string", str),
    "binary": ("binary", base64.b64decode),
    "date": ("date32", datetime.date.fromisoformat),
    "timestamp": ("timestamp[us]", datetime.datetime.fromisoformat),
    INSTANT: ("", lambda text: datetime.datetime.fromisoformat(text + "+00:00")),
}


def convert(value: Any, kind: Json, leaf: Callable[[Any, str], Any]) -> Any:
    """Applies leaf to each primitive value in a value."""
    name, parts = kind["name"], kind.get("parts", [])
    if value is None:
        return None
    if name == "array":
        return [convert(element, parts[0], leaf) for element in value]
    if name == "map":
        return {convert(k, parts[0], leaf): convert(v, parts[1], leaf) for k, v in dict(value).items()}
    if name == "struct":
        return {field: convert(value[field], part, leaf) for field, part in zip(kind["fields"], parts, strict=True)}
    return leaf(value, name.partition("(")[0])


def text_of(value: Any, name: str) -> str:
    """Returns the text of a primitive value."""
    if name == "binary":
        return base64.b64encode(value).decode()
    if name == "boolean":
        return json.dumps(value)
    return str(value.replace(tzinfo=None) if name.startswith("timestamp") else value)


def load_rows(task: Json) -> list[Json]:
    """Reads JSON lines."""
    lines = Path(task["from"]).read_bytes().splitlines()
    return [convert(json.loads(line), task["type"], lambda text, name: PRIMITIVES[name][1](text)) for line in lines]


def save_rows(task: Json, rows: Iterable[Any]) -> None:
    """Writes JSON lines."""
    Path(task["to"]).write_text("".join(json.dumps(convert(row, task["type"], text_of)) + "\n" for row in rows))


def arrow_type(kind: Json) -> Any:
    """Returns a type for pyarrow."""
    arrow = import_module("pyarrow")
    name, _, arguments = kind["name"].partition("(")
    parts = [arrow_type(part) for part in kind.get("parts", [])]
    if name == "struct":
        return arrow.struct(zip(kind["fields"], parts, strict=True))
    if parts:
        return (arrow.list_ if name == "array" else arrow.map_)(*parts)
    if name == "decimal":
        return arrow.decimal128(*map(int, arguments[:-1].split(",")))
    return arrow.timestamp("us", "UTC") if name == INSTANT else arrow.type_for_alias(PRIMITIVES[name][0])


def run_arrow(task: Json) -> None:
    """Does a task with pyarrow. Of text it only changes the compression, by the extensions of the names."""
    arrow = import_module("pyarrow")
    if task["format"] == "text":
        with arrow.input_stream(task["from"]) as source, arrow.output_stream(task["to"]) as target:
            shutil.copyfileobj(source, target)
        return
    module = import_module("pyarrow." + task["format"])
    if task["action"] == "write":
        table = arrow.Table.from_pylist(load_rows(task), arrow.schema(arrow_type(task["type"])))
    elif task["action"] == "convert":
        table = import_module("pyarrow.parquet").read_table(task["from"], use_threads=False)
    elif task["format"] == "orc":
        table = module.read_table(task["from"])
    else:
        table = module.read_table(task["from"], coerce_int96_timestamp_unit="us", page_checksum_verification=True)
    if task["action"] == "read":
        save_rows(task, table.to_pylist())
    else:
        module.write_table(table, task["to"], **task.get("settings", {}))


def spark_type(kind: Json) -> str:
    """Returns a type for Spark, which has CHAR and VARCHAR only in tables."""
    name: str = kind["name"]
    parts = [spark_type(part) for part in kind.get("parts", [])]
    if name == "struct":
        parts = [f"{field}:{part}" for field, part in zip(kind["fields"], parts, strict=True)]
    if parts:
        return f"{name}<{','.join(parts)}>"
    return "string" if "char" in name else name


def run_spark(task: Json) -> None:
    """Does a task with pyspark."""
    local = {"spark.ui.enabled": "false", "spark.driver.host": "127.0.0.1", "spark.driver.bindAddress": "127.0.0.1"}
    spark = import_module("pyspark.sql").SparkSession.builder.master("local[1]").config(map=local).getOrCreate()
    settings = task.get("settings", {})
    for key, value in settings.items():
        spark.conf.set(key, value)
    if task["action"] == "write":
        spark.createDataFrame(load_rows(task), spark_type(task["type"])).write.save(task["to"], task["format"])
    else:
        save_rows(task, spark.read.load(task["from"], task["format"]).where("id >= 0").collect())
    for key in settings:
        spark.conf.unset(key)


if __name__ == "__main__":
    for each in json.loads(Path(sys.argv[2]).read_bytes()):
        (run_spark if sys.argv[1] == "spark" else run_arrow)(each)
