# Alert rules for the path /metrics of a team's server. See docs/guide/12-schedule-and-monitor.md.
groups:
  - name: weft-server
    rules:
      - alert: WeftServerStalled
        expr: weft_server_healthy == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The server {{ $labels.instance }} starts no runs."
          description: "Its log has the cause, such as a full disk."

      - alert: WeftServerJobFailed
        expr: weft_server_job_failed == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.file }} has failed."
          description: "The first page of {{ $labels.instance }} shows its runs."

      - alert: WeftServerJobLate
        expr: weft_server_job_late == 1
        labels:
          severity: warning
        annotations:
          summary: "A scheduled run of {{ $labels.file }} has not started in time."
          description: "Look for a run that hangs, or raise the limits of the server."
