# Alert rules for `lagtop exporter`, scraped as job "lagtop". docs/monitoring.md explains them.
#
# People paste `command` into a shell, and any Kafka client can name a group. So unusual characters become wildcards.
#
# A failed scrape, a restart of lagtop or an unknown verdict is no recovery. The recording rules bridge two minutes of that,
# so that an alert's wait does not start over, and `keep_firing_for` (Prometheus 2.42 or later) holds a firing one longer.
groups:
  - name: lagtop
    rules:
      - record: lagtop:info
        expr: >-
          topk by (job, instance) (1, last_over_time(lagtop_info{bootstrap!=""}[10m]))

      - record: lagtop:group_severity
        expr: >-
          lagtop_group_severity{severity=~"warn|critical"}
          or (
            last_over_time(lagtop_group_severity{severity=~"warn|critical"}[2m])
            unless ignoring (severity) lagtop_group_severity{severity!="unknown"}
          )

      - alert: KafkaConsumerGroupCritical
        expr: >-
          lagtop:group_severity{severity="critical"}
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Consumer group {{ $labels.group }} is stopped, stalled or falling behind
          command: &open >-
            lagtop -b '{{ $labels.bootstrap }}' --group='{{ reReplaceAll "[^A-Za-z0-9._-]+" "*" $labels.group }}'

      - alert: KafkaConsumerGroupDegraded
        expr: >-
          max without (severity) (lagtop:group_severity)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Consumer group {{ $labels.group }} has been unhealthy for 15 minutes
          command: *open

      - alert: KafkaConsumerGroupCrashing
        expr: >-
          (sum without (cause) (increase(lagtop_group_rebalances_total{cause=~"crashed|slow_poll"}[15m])) >= 3)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Members of {{ $labels.group }} keep crashing or polling too slowly
          command: *open

      # Groups that only elect a leader, such as Kafka Connect's workers, never have a verdict.
      - alert: KafkaConsumerGroupUnknown
        expr: >-
          (
            max without (severity) (
              last_over_time(lagtop_group_severity{severity="unknown"}[2m])
              unless ignoring (severity) lagtop_group_severity{severity!="unknown"}
            )
            and on (job, instance, group)
            last_over_time(lagtop_group_info{type=~"classic|consumer|unknown|share.*|streams"}[2m])
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: lagtop has had no verdict on {{ $labels.group }} for 15 minutes, so its other alerts cannot fire
          command: *open

      - alert: LagtopNoData
        expr: >-
          (last_over_time(lagtop_up[2m]) == 0)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: lagtop cannot read the cluster, so no group alert can fire
          command: &doctor lagtop doctor -b '{{ $labels.bootstrap }}'

      - alert: LagtopIncompleteData
        expr: >-
          (last_over_time(lagtop_complete[2m]) == 0 and max_over_time(lagtop_up[2m]) == 1)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: lagtop cannot read some groups or partitions
          command: *doctor

      - alert: LagtopExporterDown
        expr: >-
          up{job="lagtop"} == 0 or absent(up{job="lagtop"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape lagtop, so no group alert can fire
          command: systemctl status lagtop-exporter
