"""Runs a job as a task."""

from __future__ import annotations

import shlex
import time
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal, NoReturn

from airflow.providers.common.compat.sdk import (
    AirflowException,
    AirflowFailException,
    AirflowSkipException,
    BaseOperator,
    Variable,
    conf,
)

from weft_provider.hooks.weft import CANNOT_HELP, NOT_NEEDED, Answer, WeftHook
from weft_provider.links.weft import WeftLink
from weft_provider.triggers.weft import WeftTrigger

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from datetime import datetime

    from airflow.providers.common.compat.sdk import Context

RUN_ID = "{{ ti.dag_id }}/{{ ti.task_id }}/{{ ti.run_id }}/{{ ti.map_index }}"

EXIT_DIRTY = 3
EXIT_EMPTY = 9

DECISIONS = (
    "--accept-deleted",
    "--allow-mass-delete",
    "--allow-older",
    "--give-up",
    "--on-gap",
    "--prune",
    "--rebuild",
    "--replace-old-day",
    "--take-over",
)
"""The flags that the hints of weft offer for one run. A variable of Airflow can pass only these."""

OWN_FLAGS = ("--accept-changed", "--again", "--consistency", "--from-scratch", "--memory", "--run-id")
"""The flags in hints that the operator sets by itself, or that only ``weft resume`` has."""

ERROR_LIMITS = ("--setting=errorLimit.record", "--setting=errorLimit.percentage")
"""The flags that take the place of ``weft resume --error-limit`` in a task without a job file."""


def logical_date_flags(run_type: str, logical_date: datetime | None) -> list[str]:
    """Return the flag that keeps a cleared old day from overwriting a newer one.

    A manual run gets none. Its date is the moment of the click, which is later than that of the next scheduled run.
    """
    if logical_date is None or run_type not in ("scheduled", "backfill"):
        return []
    return [f"--logical-date={logical_date.isoformat()}"]


def planned_time_flags(run_type: str, interval_end: datetime | None) -> list[str]:
    """Return the flag that gives a late, repeated or back-filled task the dates of a punctual one.

    Airflow plans a run for the end of its data interval. A manual run takes its dates from the clock.
    """
    if interval_end is None or run_type not in ("scheduled", "backfill"):
        return []
    return [f"--planned-time={interval_end.isoformat()}"]


class WeftOperator(BaseOperator):
    """Runs a weft job. Its XCom is the result that weft prints.

    If the job has many tables, each list in the XCom is cut to 20 entries, with the failed tables first.
    The keys ``tables_total``, ``tables_succeeded`` and ``tables_failed`` still count all tables.

    :param job: path of the job file, on the worker.
    :param command: ``copy`` or ``sync``, for a task with ``source`` and ``target`` in place of a job file.
    :param source: location of the source, without a password.
    :param target: location of the target, without a password.
    :param flags: further arguments for weft.
    :param job_params: values of the job's variables. They are visible in the list of processes.
    :param run_id: id of the run. A retry with the same id continues the run. No two tasks may share an id.
    :param env: environment variables for weft, such as the passwords that the job refers to.
    :param weft_conn_id: connection of the type weft.
    :param local: run the job in the worker, without a cluster.
    :param skip_on_empty: mark the task as skipped if no row was written.
    :param poll_interval: seconds between two looks at a deferred run.
    :param deferrable: free the worker while the job runs on the cluster.
    """

    template_fields: Sequence[str] = ("job", "source", "target", "flags", "job_params", "run_id", "env")
    operator_extra_links = (WeftLink(),)
    page = ""
    """Address of the run's page, as soon as it is known."""

    def __init__(  # noqa: PLR0913
        self,
        *,
        job: str | None = None,
        command: Literal["copy", "sync"] | None = None,
        source: str | None = None,
        target: str | None = None,
        flags: Sequence[str] = (),
        job_params: Mapping[str, Any] | None = None,
        run_id: str = RUN_ID,
        env: Mapping[str, str] | None = None,
        weft_conn_id: str = WeftHook.default_conn_name,
        local: bool = False,
        skip_on_empty: bool = False,
        poll_interval: float = 10,
        deferrable: bool = conf.getboolean("operators", "default_deferrable", fallback=False),
        **kwargs: Any,
    ) -> None:
        super().__init__(**kwargs)
        has_locations = command in {"copy", "sync"} and source is not None and target is not None
        has_only_job = job is not None and command is None and source is None and target is None
        if not has_only_job and (job is not None or not has_locations):
            raise ValueError('give either job, or source, target and the command "copy" or "sync"')
        self.job = job
        self.command = command
        self.source = source
        self.target = target
        self.flags = flags
        self.job_params = job_params
        self.run_id = run_id
        self.env = env
        self.weft_conn_id = weft_conn_id
        self.local = local
        self.skip_on_empty = skip_on_empty
        self.poll_interval = poll_interval
        self.deferrable = deferrable and not local

    @cached_property
    def hook(self) -> WeftHook:
        """The hook that runs the job, and that ends it."""
        return WeftHook(self.weft_conn_id, self.env)

    def execute(self, context: Context) -> dict[str, Any]:
        """Run the job, or go on with the run of an earlier try."""
        verb, operands = self._verb_and_operands()
        args = [*verb, f"--run-id={self.run_id}", "--accept-changed"]
        # Both numbers stay the same in a retry. One of them changes when somebody clears the task.
        args.append(f"--again={context['dag_run'].clear_number}.{context['ti'].max_tries}")
        args += logical_date_flags(context["dag_run"].run_type, context["dag_run"].logical_date)
        args += planned_time_flags(context["dag_run"].run_type, context["dag_run"].data_interval_end)
        args += [f"--param={name}={value}" for name, value in (self.job_params or {}).items()]
        args += [*map(str, self.flags), *self._decisions()]
        if self.deferrable:
            args.append("--detach")
        answer = self.hook.run([*args, "--", *operands], lambda application: self._store_page(context, application))
        if self.deferrable and answer.exit_code == 0 and not answer.ended:
            self._defer(context)
        return self._finish(answer)

    def execute_complete(self, context: Context, event: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002
        """Finish the task with what the trigger has heard."""
        return self._finish(Answer(**event))

    def on_kill(self) -> None:
        """End the run together with the task."""
        self.hook.kill()

    def _verb_and_operands(self) -> tuple[list[str], list[str]]:
        if self.command is None:
            return ["run" if self.local else "submit"], [str(self.job)]
        return [self.command] if self.local else [self.command, "--submit"], [str(self.source), str(self.target)]

    @property
    def decision_variable(self) -> str:
        """The name of the variable of Airflow whose flags only this run gets."""
        return f"weft:{self.run_id}"

    def _decisions(self) -> list[str]:
        flags = shlex.split(Variable.get(self.decision_variable, ""))
        allowed = DECISIONS + ERROR_LIMITS if self.command else DECISIONS
        for flag in flags:
            if not any(flag == name or flag.startswith(f"{name}=") for name in allowed):
                raise AirflowFailException(
                    f"the variable {self.decision_variable} has {flag}; it can have only {', '.join(allowed)}, "
                    "with = before a value"
                )
        return flags

    def _explain(self, answer: Answer) -> str:
        """Say why the run has failed, and how the task can take the flag of its hint."""
        command = f"airflow variables set -- {shlex.quote(self.decision_variable)} FLAG"
        if answer.exit_code == EXIT_DIRTY:
            way = f"run {command} with {ERROR_LIMITS[0]}=N" if self.command else "raise errorLimit in the job"
            return f"{answer.reason}. Correct the rows, or {way} to leave them out. Then clear the task"
        flags = {f"--{part['remedy']['kind']}": part["text"] for part in answer.remedies}
        if any(flag in flags for flag in DECISIONS):
            return f"{answer.reason}. To give a flag to this run alone, run {command}, and clear the task"
        lasting = [text for flag, text in flags.items() if flag not in OWN_FLAGS and text.startswith(flag)]
        if not lasting:
            return answer.reason
        arguments = " or ".join(f"flags={shlex.split(text)}" for text in lasting)
        return f"{answer.reason}. The operator takes that as {arguments}"

    def _defer(self, context: Context) -> NoReturn:
        deadline = None
        if self.execution_timeout:
            begin: datetime | None = context["ti"].start_date
            deadline = (begin.timestamp() if begin else time.time()) + self.execution_timeout.total_seconds()
        self.defer(
            trigger=WeftTrigger(self.run_id, self.weft_conn_id, self.poll_interval, deadline),
            method_name="execute_complete",
        )

    def _store_page(self, context: Context, application: str) -> None:
        """Make the link work while the job runs; when the task ends, Airflow itself asks for it."""
        self.page = self.hook.ask(["status", "--", application]).result.get("tracking_url") or ""
        try:
            context["ti"].xcom_push(key=WeftLink.xcom_key, value=self.page)
        except Exception as err:  # no reason to end the run
            self.log.warning("the link to the page of the run does not work yet: %s", err)

    def _finish(self, answer: Answer) -> dict[str, Any]:
        """Return the result, or raise what Airflow understands."""
        result = answer.result
        self.page = result.get("tracking_url") or self.page
        if answer.exit_code == 0 and self.skip_on_empty and not result["rows_written"] and not result.get("uncounted"):
            answer = Answer(EXIT_EMPTY, result | {"cause": "no row was written"})
        if answer.exit_code == 0:
            return result
        if answer.exit_code == EXIT_EMPTY:
            raise AirflowSkipException(answer.reason)
        if answer.retry == NOT_NEEDED:
            raise AirflowSkipException(self._explain(answer))
        if answer.retry == CANNOT_HELP:
            raise AirflowFailException(self._explain(answer))
        raise AirflowException(self._explain(answer))
