"""Read a Parquet file from standard input with Apache Arrow, and print its rows in the text form of package compare."""

import sys
from collections.abc import Callable
from datetime import datetime
from typing import Any

import pyarrow as pa  # type: ignore[import-not-found]
import pyarrow.parquet as pq  # type: ignore[import-not-found]


def escaped(text: str) -> str:
    """Escape the delimiter and line ends."""
    return text.replace("\\", "\\\\").replace("\x01", "\\\x01").replace("\n", "\\n").replace("\r", "\\r")


def moment(value: datetime) -> str:
    """Return the wall clock of a time."""
    return value.replace(tzinfo=None).isoformat(" ")


def formatter(field: pa.Field) -> Callable[[Any], str]:
    """Return the function that makes a text of the values of a column."""
    if pa.types.is_integer(field.type) or pa.types.is_date(field.type):
        return str
    if pa.types.is_decimal(field.type):
        return "{:f}".format
    if pa.types.is_string(field.type):
        return escaped
    if pa.types.is_timestamp(field.type):
        return moment
    sys.exit(f"column {field.name}: {field.type} has no text form here")


file = pq.ParquetFile(pa.BufferReader(sys.stdin.buffer.read()), coerce_int96_timestamp_unit="us")
formatters = [formatter(field) for field in file.schema_arrow]
for batch in file.iter_batches():
    pairs = zip(formatters, batch.columns, strict=True)
    columns = [["\\N" if v is None else text(v) for v in column.to_pylist()] for text, column in pairs]
    sys.stdout.buffer.write("".join("\x01".join(row) + "\n" for row in zip(*columns, strict=True)).encode())
