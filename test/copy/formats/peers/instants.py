"""Prints what pyarrow finds in the column "at" of the ORC and Parquet files in each folder: the zones, and the seconds since 1970."""

import pathlib
import sys

import pyarrow as pa
from pyarrow import orc, parquet

for folder in sys.argv[1:]:
    zones, seconds = set(), []
    for path in pathlib.Path(folder).rglob("*"):
        if path.suffix in (".orc", ".parquet") and not any(part[0] in "._" for part in path.relative_to(folder).parts):
            column = (orc.ORCFile(path) if path.suffix == ".orc" else parquet.ParquetFile(path)).read()["at"]
            zones.add(column.type.tz or "none")
            seconds += column.cast(pa.timestamp("s", column.type.tz)).cast(pa.int64()).to_pylist()
    print(*sorted(zones), *sorted(seconds))
