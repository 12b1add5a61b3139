# Alert rules for Prometheus. Name this file under rule_files. See docs/guide/12-schedule-and-monitor.md.
#
# A job may be reported in several ways at once, and an older report may stay in a text file.
# The rules therefore look only at the newest report of each job.
groups:
  - name: weft
    rules:
      - alert: WeftRunFailed
        expr: |
          max by (weft_job) (
            weft_run_exit_code > 0
            and topk by (weft_job) (1, weft_run_report_timestamp_seconds)
          )
        labels:
          severity: critical
        annotations:
          summary: "The last run of {{ $labels.weft_job }} has ended with exit code {{ $value }}."
          description: "weft list --all shows the run, and weft status RUN its cause."

      # An active run reports every minute. One that stops doing so has died without a result.
      - alert: WeftRunSilent
        expr: |
          max by (weft_job) (
            time() - topk by (weft_job) (1, weft_run_report_timestamp_seconds) > 10 * 60
            and ignoring (state) weft_run_state{state="running"} == 1
          )
        labels:
          severity: critical
        annotations:
          summary: "The run of {{ $labels.weft_job }} has not reported for more than 10 minutes."
          description: "Its process has probably died. weft status RUN shows its state, and weft resume RUN continues it."

      # 26 hours suit daily jobs. Copy the rule with a filter on weft_job for other schedules.
      - alert: WeftNoRecentSuccess
        expr: time() - max by (weft_job) (weft_last_success_timestamp_seconds) > 26 * 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.weft_job }} has not succeeded for more than 26 hours."
          description: "Its runs fail, are refused before they begin, or are not started."

      # 26 hours suit daily jobs here too. For a job that follows its log, copy the rule with some minutes.
      - alert: WeftLogDelayed
        expr: |
          max by (weft_job) (
            weft_log_delay_seconds > 26 * 3600
            and topk by (weft_job) (1, weft_run_report_timestamp_seconds)
          )
        labels:
          severity: warning
        annotations:
          summary: "Changes have waited for {{ $labels.weft_job }} for more than 26 hours."
          description: "weft status RUN shows which tables fail or take long."

      - alert: WeftLogAtRisk
        expr: |
          count by (weft_job) (
            (
              weft_log_retained_bytes{slot!=""} > 50e9
              or weft_log_retained_bytes > ignoring (slot) (weft_log_left_bytes >= 0)
              or time() - weft_run_report_timestamp_seconds > (weft_log_left_seconds > 0) / 2
            )
            and ignoring (slot) topk by (weft_job) (1, weft_run_report_timestamp_seconds)
          )
        labels:
          severity: warning
        annotations:
          summary: "The slot of {{ $labels.weft_job }} holds more than 50 GB, or half of what its source keeps is used up."
          description: "Run the job. If it is retired, remove its slot with weft slots."

      # A follower may be late for a moment, for example after its start.
      - alert: WeftAuditOverdue
        expr: |
          max by (weft_job) (
            weft_audit_overdue_tables > 0
            and topk by (weft_job) (1, weft_run_report_timestamp_seconds)
          )
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The audit of {{ $labels.weft_job }} has not kept its period in {{ $value }} tables."
          description: "weft status RUN names them. Look for warnings of the audit, or raise --audit-budget."

      - alert: WeftTargetDiffers
        expr: |
          max by (weft_job) (
            weft_audit_differing_rows > 0
            and topk by (weft_job) (1, weft_run_report_timestamp_seconds)
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} rows in the target of {{ $labels.weft_job }} differ from the source."
          description: "The log of the run has their keys. With --compare-every the audit repairs them."
