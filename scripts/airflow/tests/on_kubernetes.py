"""Jobs that run on Kubernetes. Only TestAirflow in test/clusters/kubernetes starts these tests."""

from __future__ import annotations

import asyncio
import os
from typing import TYPE_CHECKING

from jobs import write_job
from scheduler import Task
from test_cluster import ENDLESS, state_of

if TYPE_CHECKING:
    from pathlib import Path

TARGET = os.environ["TARGET_FOLDER"]


def test_task_returns_the_result(tmp_path: Path) -> None:
    task = Task("cluster", {"job": write_job(tmp_path / "job.json", f"{TARGET}/whole", 1000), "params": {}})
    assert task.run() == "success"
    result = task.xcom("return_value")
    assert (result["rows_written"], result["application_id"][:5]) == (1000, "weft-")


def test_deferred_run_is_killed(tmp_path: Path) -> None:
    task = Task("deferred", {"job": write_job(tmp_path / "job.json", f"{TARGET}/endless", **ENDLESS), "params": {}})
    assert task.run() == "deferred"
    asyncio.run(task.trigger().on_kill())
    assert state_of(task) == "KILLED"
