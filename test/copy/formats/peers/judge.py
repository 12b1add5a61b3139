"""Compares what weft has made of text files with what DuckDB reads in them.

The argument is a JSON list of the tasks of TestDuckDBJudgesRandomFiles. Each difference is printed on a line.
"""

import json
import sys

import duckdb


def texts(db, task):
    """Reads the source as texts. DuckDB is told how it is written."""
    columns = {c["name"]: "VARCHAR" for c in task["columns"]}
    if task["isJSON"]:
        return db.read_json(task["source"], columns=columns)
    return db.read_csv(
        task["source"],
        columns=columns,
        header=True,
        auto_detect=False,
        delimiter=task["delimiter"],
        quotechar=task["quote"],
        escapechar=task["escape"],
    )


def differences(db, task):
    texts(db, task).create_view("source")
    columns = {c["name"]: "VARCHAR" for c in task["columns"]}
    db.read_csv(
        task["text"], columns=columns, header=True, auto_detect=False, delimiter=",", quotechar='"', escapechar='"'
    ).create_view("copied")
    typed = db.read_parquet(task["typed"] + "/*.parquet")
    typed.create_view("typed")
    for column, found in zip(task["columns"], typed.types, strict=True):
        if not str(found).startswith(column["type"]):
            yield f"column {column['name']} is {found}, not {column['type']}"
            return
    values = ", ".join(c["value"].replace("?", c["name"]) for c in task["columns"])
    # DuckDB prints the numbers of JSON in its own way, so only their values can be compared.
    fields = ", ".join(
        (c["value"] if task["isJSON"] and c["isLiteral"] else "?").replace("?", c["name"]) for c in task["columns"]
    )
    for want, got in (
        (f"SELECT {fields} FROM source", f"SELECT {fields} FROM copied"),
        (f"SELECT {values} FROM source", "FROM typed"),
    ):
        for what, a, b in (("lacks", want, got), ("has", got, want)):
            for row in db.sql(f"({a}) EXCEPT ALL ({b}) LIMIT 1").fetchall():
                yield f"{got} {what} {row}"


def main():
    db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
    db.sql("SET TimeZone = 'UTC'")
    for task in json.loads(sys.argv[1]):
        for difference in differences(db, task):
            print(f"{task['source']}: {difference}")


main()
