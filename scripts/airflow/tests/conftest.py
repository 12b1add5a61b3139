"""A private Airflow in one process, with its own API but without a socket.

Environment: WEFT_BINARY is the program to test, HADOOP_CONF_DIR the configuration of a cluster for it.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING

import pytest
from flit_core.buildapi import prepare_metadata_for_build_wheel  # type: ignore[import-untyped]

if TYPE_CHECKING:
    from collections.abc import Iterator

TESTS = Path(__file__).parent
PAGE = TESTS.parents[2] / "docs" / "clusters" / "airflow.md"
WEFT = Path(os.environ["WEFT_BINARY"]).resolve()
FOLDER = TemporaryDirectory(prefix="weft-airflow-")
HOME = Path(FOLDER.name)
CLUSTER = json.loads(os.environ.get("CONNECTION_FIELDS", "{}")) or {"hadoop_conf_dir": os.environ["HADOOP_CONF_DIR"]}

# Airflow reads its settings when it is imported.
os.environ |= {
    "HOME": str(HOME),
    "AIRFLOW_HOME": str(HOME),
    "PATH": f"{WEFT.parent}:{os.environ['PATH']}",
    "AIRFLOW__CORE__LOAD_EXAMPLES": "False",
    "AIRFLOW__USAGE_DATA_COLLECTION__ENABLED": "False",
    "AIRFLOW__WORKERS__MIN_HEARTBEAT_INTERVAL": "1",
    "OTEL_SDK_DISABLED": "true",
    "AIRFLOW_CONN_SHOP": json.dumps({"conn_type": "mysql", "password": "open-sesame"}),
    "AIRFLOW_CONN_WEFT_CLUSTER": json.dumps({"conn_type": "weft", "extra": {"binary": str(WEFT), **CLUSTER}}),
}
sys.path[:0] = [str(TESTS.parent / "src"), str(HOME / "installed")]

# Airflow finds a provider by the metadata of its package.
os.chdir(TESTS.parent)
(HOME / "installed").mkdir()
prepare_metadata_for_build_wheel(str(HOME / "installed"))


@pytest.fixture(scope="session", autouse=True)
def _airflow() -> Iterator[None]:
    """Start with the provider, an empty database, and the DAGs of the tests and of the page."""
    from airflow.utils.db import initdb
    from scheduler import read_dags

    shutil.copytree(TESTS / "dags", HOME / "dags")
    example = re.findall(r"```python\n(.*?)```", PAGE.read_text(), re.DOTALL)[1]  # TestAirflowWeek runs the other one
    (HOME / "dags" / "orders.py").write_text(example)
    initdb()
    read_dags()
    yield
    FOLDER.cleanup()


@pytest.fixture
def target(tmp_path: Path) -> Path:
    """Return a folder that jobs write into."""
    return tmp_path / "target"
