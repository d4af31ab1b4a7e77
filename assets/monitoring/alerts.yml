# Alert rules for `lagtop exporter`, scraped as job "lagtop". docs/monitoring.md explains them.
#
# People paste `command` into a shell, and any Kafka client can name a group. So unusual characters become wildcards.
groups:
  - name: lagtop
    rules:
      - alert: KafkaConsumerGroupCritical
        expr: >-
          lagtop_group_severity{severity="critical"}
          * on (job, instance) group_left (bootstrap) lagtop_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Consumer group {{ $labels.group }} is stopped, stalled or falling behind
          command: &open >-
            lagtop -b '{{ $labels.bootstrap }}' --group='{{ reReplaceAll "[^A-Za-z0-9._-]+" "*" $labels.group }}'

      - alert: KafkaConsumerGroupDegraded
        expr: >-
          max without (severity) (lagtop_group_severity{severity=~"warn|critical"})
          * on (job, instance) group_left (bootstrap) lagtop_info
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Consumer group {{ $labels.group }} has been unhealthy for 15 minutes
          command: *open

      - alert: KafkaConsumerGroupCrashing
        expr: >-
          (sum without (cause) (increase(lagtop_group_rebalances_total{cause=~"crashed|slow_poll"}[15m])) >= 3)
          * on (job, instance) group_left (bootstrap) lagtop_info
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Members of {{ $labels.group }} keep crashing or polling too slowly
          command: *open

      - alert: LagtopNoData
        expr: >-
          (lagtop_up == 0)
          * on (job, instance) group_left (bootstrap) lagtop_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: lagtop cannot read the cluster, so no group alert can fire
          command: &doctor lagtop doctor -b '{{ $labels.bootstrap }}'

      - alert: LagtopIncompleteData
        expr: >-
          (lagtop_complete == 0 and lagtop_up == 1)
          * on (job, instance) group_left (bootstrap) lagtop_info
        for: 15m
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
