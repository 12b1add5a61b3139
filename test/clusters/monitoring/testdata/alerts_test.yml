rule_files: [../../../../conf/monitoring/alerts.yml]
tests:
  - name: a failure fires until a newer report replaces it, also on another instance
    interval: 1m
    input_series:
      - {series: 'weft_run_exit_code{weft_job="a",instance="file"}', values: '3x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="a",instance="file"}', values: '0x30'}
      - {series: 'weft_run_exit_code{weft_job="a",instance="gateway"}', values: '_x10 0x20'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="a",instance="gateway"}', values: '_x10 600x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: WeftRunFailed
        exp_alerts:
          - exp_labels: {weft_job: a, severity: critical}
            exp_annotations:
              summary: The last run of a has ended with exit code 3.
              description: weft list --all shows the run, and weft status RUN its cause.
      - {eval_time: 20m, alertname: WeftRunFailed, exp_alerts: []}
  - name: only an active run without reports is silent
    interval: 1m
    input_series:
      - {series: 'weft_run_state{weft_job="dead",state="running"}', values: '1x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="dead"}', values: '0x30'}
      - {series: 'weft_run_state{weft_job="alive",state="running"}', values: '1x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="alive"}', values: '0+60x30'}
      - {series: 'weft_run_state{weft_job="ended",state="running"}', values: '0x30'}
      - {series: 'weft_run_state{weft_job="ended",state="succeeded"}', values: '1x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="ended"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: WeftRunSilent, exp_alerts: []}
      - eval_time: 12m
        alertname: WeftRunSilent
        exp_alerts:
          - exp_labels: {weft_job: dead, severity: critical}
            exp_annotations:
              summary: The run of dead has not reported for more than 10 minutes.
              description: Its process has probably died. weft status RUN shows its state, and weft resume RUN continues it.
  - name: a daily job may be two hours late
    interval: 1h
    input_series:
      - {series: 'weft_last_success_timestamp_seconds{weft_job="late"}', values: '0x30'}
      - {series: 'weft_last_success_timestamp_seconds{weft_job="daily"}', values: '0x23 86400x6'}
    alert_rule_test:
      - {eval_time: 25h, alertname: WeftNoRecentSuccess, exp_alerts: []}
      - eval_time: 27h
        alertname: WeftNoRecentSuccess
        exp_alerts:
          - exp_labels: {weft_job: late, severity: warning}
            exp_annotations:
              summary: late has not succeeded for more than 26 hours.
              description: Its runs fail, are refused before they begin, or are not started.
  - name: a log is at risk by its size or its age
    interval: 1m
    input_series:
      - {series: 'weft_run_report_timestamp_seconds{weft_job="full"}', values: '0x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="old"}', values: '0x30'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="fine"}', values: '0x30'}
      - {series: 'weft_log_retained_bytes{weft_job="full",slot="s"}', values: '9x30'}
      - {series: 'weft_log_left_bytes{weft_job="full"}', values: '8x30'}
      - {series: 'weft_log_left_seconds{weft_job="old"}', values: '600x30'}
      - {series: 'weft_log_delay_seconds{weft_job="old"}', values: '99999x30'}
      - {series: 'weft_log_retained_bytes{weft_job="fine"}', values: '99000000000x30'}
      - {series: 'weft_log_left_bytes{weft_job="fine"}', values: '-1x30'}
      - {series: 'weft_log_left_seconds{weft_job="fine"}', values: '-1x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: WeftLogAtRisk
        exp_alerts:
          - exp_labels: {weft_job: full, severity: warning}
            exp_annotations:
              summary: The slot of full holds more than 50 GB, or half of what its source keeps is used up.
              description: Run the job. If it is retired, remove its slot with weft slots.
          - exp_labels: {weft_job: old, severity: warning}
            exp_annotations:
              summary: The slot of old holds more than 50 GB, or half of what its source keeps is used up.
              description: Run the job. If it is retired, remove its slot with weft slots.
      - eval_time: 10m
        alertname: WeftLogDelayed
        exp_alerts:
          - exp_labels: {weft_job: old, severity: warning}
            exp_annotations:
              summary: Changes have waited for old for more than 26 hours.
              description: weft status RUN shows which tables fail or take long.

  - interval: 1m
    input_series:
      - {series: 'weft_run_report_timestamp_seconds{weft_job="late"}', values: '0x60'}
      - {series: 'weft_run_report_timestamp_seconds{weft_job="started"}', values: '0x60'}
      - {series: 'weft_audit_overdue_tables{weft_job="late"}', values: '2x60'}
      - {series: 'weft_audit_overdue_tables{weft_job="started"}', values: '0x30 1x30'}
      - {series: 'weft_audit_differing_rows{weft_job="late"}', values: '0x60'}
      - {series: 'weft_audit_differing_rows{weft_job="started"}', values: '3x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: WeftAuditOverdue
        exp_alerts:
          - exp_labels: {weft_job: late, severity: warning}
            exp_annotations:
              summary: The audit of late has not kept its period in 2 tables.
              description: weft status RUN names them. Look for warnings of the audit, or raise --audit-budget.
      - eval_time: 40m
        alertname: WeftTargetDiffers
        exp_alerts:
          - exp_labels: {weft_job: started, severity: critical}
            exp_annotations:
              summary: 3 rows in the target of started differ from the source.
              description: The log of the run has their keys. With --compare-every the audit repairs them.
