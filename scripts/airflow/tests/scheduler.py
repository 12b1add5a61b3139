"""What the scheduler, the web page and a worker do to one task, one step after the other."""

from __future__ import annotations

import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pkgutil import resolve_name
from typing import TYPE_CHECKING, Any

from airflow.dag_processing.bundles.manager import DagBundlesManager
from airflow.dag_processing.dagbag import BundleDagBag, sync_bag_to_db
from airflow.executors.workloads import ExecuteTask
from airflow.models.dagbag import DBDagBag
from airflow.models.dagrun import DagRun
from airflow.models.taskinstance import TaskInstance, clear_task_instances
from airflow.models.xcom import XComModel
from airflow.sdk import timezone
from airflow.sdk.execution_time.supervisor import InProcessTestSupervisor, supervise_task
from airflow.utils.session import create_session
from airflow.utils.state import DagRunState, TaskInstanceState
from airflow.utils.types import DagRunTriggeredByType, DagRunType
from sqlalchemy import select

if TYPE_CHECKING:
    from collections.abc import Callable

    from airflow.triggers.base import BaseTrigger
    from sqlalchemy.orm import Session


def read_dags() -> None:
    """Read the DAG files, as the DAG processor does."""
    bundles = DagBundlesManager()
    bundles.sync_bundles_to_db()
    for bundle in bundles.get_all_dag_bundles():
        bag = BundleDagBag(dag_folder=bundle.path, bundle_path=bundle.path, bundle_name=bundle.name)
        assert not bag.import_errors
        sync_bag_to_db(bag, bundle.name, bundle.version)


class Task:
    """The task ``load`` in a new run of a DAG."""

    def __init__(self, dag_id: str, conf: dict[str, Any]) -> None:
        self.dag_id = dag_id
        now = timezone.utcnow()
        self.run_id = f"manual__{now.isoformat()}"
        with create_session() as session:
            dag = DBDagBag().get_latest_version_of_dag(dag_id, session=session)
            assert dag is not None
            dag.create_dagrun(
                run_id=self.run_id,
                run_after=now,
                run_type=DagRunType.MANUAL,
                triggered_by=DagRunTriggeredByType.TEST,
                state=DagRunState.RUNNING,
                conf=conf,
                session=session,
            )

    def _instance(self, session: Session) -> TaskInstance:
        return session.scalars(
            select(TaskInstance).where(TaskInstance.dag_id == self.dag_id, TaskInstance.run_id == self.run_id)
        ).one()

    @property
    def weft_run(self) -> str:
        """The run id that weft gets."""
        return f"{self.dag_id}/load/{self.run_id}/-1"

    @property
    def state(self) -> str:
        """The state of the task."""
        with create_session() as session:
            return str(self._instance(session).state)

    def xcom(self, key: str = "return_value") -> Any:
        """Return what the task has stored."""
        with create_session() as session:
            found = session.scalars(
                select(XComModel).filter_by(dag_id=self.dag_id, run_id=self.run_id, key=key)
            ).one_or_none()
            return XComModel.deserialize_value(found) if found else None

    def has_link(self) -> bool:
        """Say whether the link of this try has its address: then YARN has the application."""
        return self.xcom("weft_page") is not None

    def run(self) -> str:
        """Give the task to a worker, in a process of its own, and return its state afterwards."""
        with create_session() as session:
            run = session.scalars(select(DagRun).where(DagRun.run_id == self.run_id)).one()
            run.dag = DBDagBag().get_dag_for_run(run, session=session)
            ready, _ = run.update_state(session=session)
            run.schedule_tis(ready, session=session)
            session.commit()
            instance = self._instance(session)
            session.refresh(instance)
            assert instance.state == TaskInstanceState.SCHEDULED
            instance.state = TaskInstanceState.QUEUED
            session.commit()
            work = ExecuteTask.make(instance)
        supervise_task(
            ti=work.ti,  # type: ignore[arg-type]
            bundle_info=work.bundle_info,
            dag_rel_path=work.dag_rel_path,
            token="",
            client=InProcessTestSupervisor._api_client(),
        )
        with create_session() as session:
            instance = self._instance(session)
            if instance.state == TaskInstanceState.RUNNING:
                instance.handle_failure(error="the worker is gone", session=session)
        return self.state

    def run_until(self, condition: Callable[[], Any], act: Callable[[], None]) -> str:
        """Run the task, and act as soon as it runs and the condition holds."""

        def watch() -> None:
            while not (self.state == TaskInstanceState.RUNNING and condition()):
                time.sleep(0.2)
            act()

        with ThreadPoolExecutor(1) as pool:
            watching = pool.submit(watch)
            state = self.run()
            watching.result()
        return state

    def kill_worker(self) -> None:
        """Kill the process of the task, as when its machine dies."""
        with create_session() as session:
            pid = self._instance(session).pid
        assert pid
        os.kill(pid, signal.SIGKILL)

    def trigger(self) -> BaseTrigger:
        """Return what the triggerer makes of a deferred task."""
        with create_session() as session:
            found = self._instance(session).trigger
            assert found
            made: BaseTrigger = resolve_name(found.classpath)(**found.kwargs)
        return made

    def mark(self, state: TaskInstanceState) -> None:
        """Set the state, as somebody does on the web page."""
        with create_session() as session:
            self._instance(session).set_state(state, session=session)

    def clear(self) -> None:
        """Clear the task, as somebody does on the web page."""
        with create_session() as session:
            clear_task_instances([self._instance(session)], session)
