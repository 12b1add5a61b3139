"""The example of docs/clusters/airflow.md."""

from __future__ import annotations

from typing import TYPE_CHECKING

from airflow.models.renderedtifields import RenderedTaskInstanceFields
from airflow.sdk import DAG
from conftest import HOME
from jobs import write_job

if TYPE_CHECKING:
    import pytest


def test_example(monkeypatch: pytest.MonkeyPatch) -> None:
    write_job(HOME / "dags" / "orders.json", "/airflow/orders/${day}", 1000)
    monkeypatch.syspath_prepend(HOME / "dags")
    dag: DAG = __import__("orders").dag
    run = dag.test()
    (task,) = run.get_task_instances()
    assert task.state == "success"
    result = task.xcom_pull(task_ids="load")
    assert result["rows_written"] == 1000
    assert result["outputs"][0].endswith(f"/airflow/orders/{run.logical_date:%Y-%m-%d}")
    shown = RenderedTaskInstanceFields.get_templated_fields(task)
    assert shown
    assert shown["job_params"] == {"day": f"{run.logical_date:%Y-%m-%d}"}
    assert shown["env"] == {"SHOP_PASSWORD": "***"}
