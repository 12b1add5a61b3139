"""The DAGs of the tests. The configuration of a DAG run says which job they run."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

from airflow.sdk import DAG

from weft_provider.operators.weft import WeftOperator


def dag(name: str, **options: Any) -> DAG:
    """Make a DAG with one task, ``load``, that runs the job of the DAG run."""
    with DAG(name, schedule=None, render_template_as_native_obj=True) as made:
        WeftOperator(
            task_id="load",
            job="{{ dag_run.conf['job'] }}",
            job_params="{{ dag_run.conf['params'] }}",  # type: ignore[arg-type]
            retries=2,
            retry_delay=timedelta(0),
            **options,
        )
    return made


local = dag("local", local=True, skip_on_empty=True)
cluster = dag("cluster", weft_conn_id="weft_cluster")
deferred = dag("deferred", weft_conn_id="weft_cluster", deferrable=True)

with DAG("locations", schedule=None) as locations:
    WeftOperator(
        task_id="load",
        command="sync",
        source="{{ dag_run.conf['source'] }}",
        target="{{ dag_run.conf['target'] }}",
        flags=["--where", "id > {{ dag_run.conf['above'] }}"],
        local=True,
    )


def note_failure(context: Any) -> None:
    """Write the error of the task into the file that the DAG run names."""
    Path(context["dag_run"].conf["failure"]).write_text(str(context["exception"]))


with DAG("flags", schedule=None, render_template_as_native_obj=True) as flags:
    WeftOperator(
        task_id="load",
        command="copy",
        source="{{ dag_run.conf['source'] }}",
        target="{{ dag_run.conf['target'] }}",
        flags="{{ dag_run.conf['flags'] }}",
        local=True,
        on_failure_callback=note_failure,
    )
