"""Jobs that run on a cluster."""

from __future__ import annotations

import asyncio
import re
from typing import TYPE_CHECKING

from airflow.utils.state import TaskInstanceState
from jobs import write_job
from scheduler import Task

from weft_provider.hooks.weft import WeftHook

if TYPE_CHECKING:
    from pathlib import Path

ENDLESS = {"rows": 10_000_000, "speed": 100}


def state_of(task: Task) -> str:
    """Ask weft how the run of a task has ended."""
    return str(WeftHook("weft_cluster").ask(["status", "--watch", "--", task.weft_run]).result["state"])


def application_of(task: Task) -> str:
    """Return the application to whose page the link leads. The page is another one when the run has ended."""
    (application,) = re.findall(r"application_\d+_\d+", task.xcom("weft_page"))
    return str(application)


def test_retry_finds_the_application_and_mark_kills_it(tmp_path: Path) -> None:
    job = write_job(tmp_path / "job.json", f"/airflow/{tmp_path.name}", **ENDLESS)
    task = Task("cluster", {"job": job, "params": {}})
    applications: list[str] = []

    def kill_worker() -> None:
        applications.append(application_of(task))
        task.kill_worker()

    assert task.run_until(task.has_link, kill_worker) == "up_for_retry"
    assert not task.has_link()  # each try has its own XComs
    assert task.run_until(task.has_link, lambda: task.mark(TaskInstanceState.FAILED)) == "failed"
    assert applications == [application_of(task)]
    assert state_of(task) == "KILLED"


def test_deferred_run_is_killed(tmp_path: Path) -> None:
    job = write_job(tmp_path / "job.json", f"/airflow/{tmp_path.name}", **ENDLESS)
    task = Task("deferred", {"job": job, "params": {}})
    assert task.run() == "deferred"
    asyncio.run(task.trigger().on_kill())
    assert state_of(task) == "KILLED"
