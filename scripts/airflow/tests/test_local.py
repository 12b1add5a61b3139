"""Jobs that run in the worker."""

from __future__ import annotations

import ast
import re
import sqlite3
from contextlib import closing
from datetime import datetime
from typing import TYPE_CHECKING, Any

from airflow.models.variable import Variable
from airflow.sdk.api.datamodels._generated import DagRunType
from airflow.utils.state import TaskInstanceState
from jobs import write_empty_job, write_job
from scheduler import Task

from weft_provider.operators.weft import logical_date_flags, planned_time_flags

if TYPE_CHECKING:
    from pathlib import Path


def files(folder: Path) -> set[tuple[str, int]]:
    """Return the visible files of a folder, each with the moment of its last change."""
    return {(f.name, f.stat().st_mtime_ns) for f in folder.iterdir() if f.name[0] not in "._"}


def query(database: Path, statement: str) -> list[Any]:
    """Run one statement in a database of SQLite."""
    with closing(sqlite3.connect(database)) as connection, connection:
        return connection.execute(statement).fetchall()


def test_only_a_schedule_gives_a_logical_date() -> None:
    day = datetime.fromisoformat("2026-03-01T00:00:00+00:00")
    assert logical_date_flags(DagRunType.SCHEDULED, day) == ["--logical-date=2026-03-01T00:00:00+00:00"]
    assert logical_date_flags(DagRunType.MANUAL, day) == []
    assert logical_date_flags(DagRunType.SCHEDULED, None) == []


def test_only_a_schedule_gives_a_planned_time() -> None:
    end = datetime.fromisoformat("2026-03-02T00:00:00+00:00")
    assert planned_time_flags(DagRunType.SCHEDULED, end) == ["--planned-time=2026-03-02T00:00:00+00:00"]
    assert planned_time_flags(DagRunType.MANUAL, end) == []
    assert planned_time_flags(DagRunType.SCHEDULED, None) == []


def test_variable_gives_a_decision_to_one_run(tmp_path: Path) -> None:
    source, target = tmp_path / "source.db", tmp_path / "target.db"
    for database, rows in (source, "(1), (2), (3)"), (target, "(9)"):
        query(database, "CREATE TABLE t (id integer PRIMARY KEY)")
        query(database, f"INSERT INTO t VALUES {rows}")  # noqa: S608
    task = Task("locations", {"source": f"sqlite://{source}/t", "target": f"sqlite://{target}/t", "above": 1})
    assert task.run() == "failed"

    Variable.set(f"weft:{task.weft_run}", "--take-over --where=false")
    task.clear()
    assert task.run() == "failed"
    assert query(target, "SELECT id FROM t") == [(9,)]

    Variable.set(f"weft:{task.weft_run}", "--take-over")
    task.clear()
    assert task.run() == "success"
    assert query(target, "SELECT id FROM t ORDER BY id") == [(2,), (3,)]


def test_argument_of_a_hint_lets_the_task_succeed(tmp_path: Path) -> None:
    source, target, failure = tmp_path / "source.db", tmp_path / "target.db", tmp_path / "failure"
    for database, rows in (source, "(1), (2)"), (target, "(9)"):
        query(database, "CREATE TABLE t (id integer PRIMARY KEY)")
        query(database, f"INSERT INTO t VALUES {rows}")  # noqa: S608
    conf = {"source": f"sqlite://{source}/t", "target": f"sqlite://{target}/t", "failure": str(failure)}
    assert Task("flags", conf | {"flags": []}).run() == "failed"

    offered = re.findall(r"flags=(\[.*?\])", failure.read_text())
    assert Task("flags", conf | {"flags": ast.literal_eval(offered[0])}).run() == "success"
    assert query(target, "SELECT id FROM t ORDER BY id") == [(1,), (2,), (9,)]


def test_clear_loads_again_and_retry_does_not(target: Path, tmp_path: Path) -> None:
    task = Task("local", {"job": write_job(tmp_path / "job.json", f"file://{target}", 1000), "params": {}})
    assert task.run() == "success"
    result = task.xcom()
    assert (result["state"], result["rows_written"]) == ("SUCCEEDED", 1000)
    first = files(target)

    task.mark(TaskInstanceState.UP_FOR_RETRY)  # as if the worker had died before it could say so
    assert task.run() == "success"
    assert task.xcom() == result
    assert files(target) == first

    task.clear()
    assert task.run() == "success"
    assert task.xcom()["rows_written"] == 1000
    assert not files(target) & first
    assert sum(len((target / name).read_text().splitlines()) for name, _ in files(target)) == 1000


def test_retry_continues_the_run(target: Path, tmp_path: Path) -> None:
    job = write_job(tmp_path / "job.json", f"file://{target}", 1000, writeMode="nonConflict")
    target.mkdir()
    obstacle = target / "obstacle"
    obstacle.touch()
    task = Task("local", {"job": job, "params": {}})
    assert task.run() == "up_for_retry"
    obstacle.unlink()
    assert task.run() == "success"
    assert task.xcom()["rows_written"] == 1000


def test_old_day_is_skipped_after_a_newer_one(tmp_path: Path) -> None:
    target = tmp_path / "target.db"

    def load(day: int) -> str:
        source = tmp_path / f"prices-2026-03-0{day}.csv"
        source.write_text(f"id\n{day}\n")
        flags = ["--replace", f"--logical-date=2026-03-0{day}"]
        conf = {"source": str(source), "target": f"sqlite://{target}/t", "failure": str(tmp_path / "failure")}
        return str(Task("flags", conf | {"flags": flags}).run())

    assert load(2) == "success"
    assert load(1) == "skipped"
    assert query(target, "SELECT id FROM t") == [(2,)]


def test_mistake_in_the_job_is_not_tried_again(tmp_path: Path) -> None:
    assert Task("local", {"job": str(tmp_path / "none.json"), "params": {}}).run() == "failed"


def test_task_without_rows_is_skipped(target: Path, tmp_path: Path) -> None:
    job = write_empty_job(tmp_path / "job.json", f"file://{target}")
    assert Task("local", {"job": job, "params": {}}).run() == "skipped"
