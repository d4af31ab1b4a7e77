# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a critical group fires although its cause changes, and resolves; its name cannot run a command
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_severity{group="a'$(id)",severity="critical"}
        values: 1x5 stale
      - series: lagtop_group_severity{group="a'$(id)",severity="ok"}
        values: _x6 1x10
      - series: lagtop_group_cause_info{group="a'$(id)",rule="behind",remedy="more_members"}
        values: 1x1 stale
      - series: lagtop_group_cause_info{group="a'$(id)",rule="stuck",remedy="stuck_record"}
        values: _x2 1x3 stale
    alert_rule_test:
      - eval_time: 1m
        alertname: KafkaConsumerGroupCritical
        exp_alerts: []
      - eval_time: 3m
        alertname: KafkaConsumerGroupCritical
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: "a'$(id)", severity: critical }
            exp_annotations:
              runbook_url: ""
              recording: ""
              summary: "Consumer group a'$(id) is critical: stuck; remedy: stuck_record"
              command: lagtop -b 'b:9092' --group='a*id*'
      - eval_time: 12m
        alertname: KafkaConsumerGroupCritical
        exp_alerts: []

  - name: a lost scrape does not restart the wait, and a restart of lagtop resolves nothing
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092",version="1"}
        values: 1 stale 1x3 stale
      - series: lagtop_info{bootstrap="b:9092",version="2"}
        values: _x8 1x10
      - series: lagtop_group_severity{group="g",severity="critical"}
        values: 1 stale 1x3 stale _x4 1x10
      - series: lagtop_group_severity{group="g",severity="unknown"}
        values: _x9 1x1 stale
    alert_rule_test:
      - &firing
        eval_time: 2m
        alertname: KafkaConsumerGroupCritical
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: g, severity: critical }
            exp_annotations:
              runbook_url: ""
              recording: ""
              summary: Consumer group g is critical
              command: lagtop -b 'b:9092' --group='g'
      - { <<: *firing, eval_time: 7m }
      - { <<: *firing, eval_time: 10m }
      - { <<: *firing, eval_time: 11m }

  - name: a short critical spell does not fire
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_severity{group="g",severity="critical"}
        values: 1 1 stale
      - series: lagtop_group_severity{group="g",severity="ok"}
        values: _x2 1x10
    alert_rule_test:
      - eval_time: 2m
        alertname: KafkaConsumerGroupCritical
        exp_alerts: []

  - name: a group that is deleted does not fire, but one that an outage hides does
    interval: 15s
    input_series:
      - { series: 'lagtop_info{instance="up",bootstrap="b"}', values: 1x60 }
      - { series: 'lagtop_info{instance="down",bootstrap="b"}', values: 1x60 }
      - { series: 'lagtop_complete{instance="up"}', values: 1x60 }
      - { series: 'lagtop_complete{instance="down"}', values: 1x9 0x50 }
      - { series: 'lagtop_group_severity{instance="up",group="g",severity="critical"}', values: _x4 1x5 stale }
      - { series: 'lagtop_group_severity{instance="down",group="g",severity="critical"}', values: _x4 1x5 stale }
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaConsumerGroupCritical
        exp_alerts:
          - exp_labels: { instance: down, bootstrap: b, group: g, severity: critical }
            exp_annotations: { runbook_url: "", recording: "", summary: Consumer group g is critical, command: lagtop -b 'b' --group='g' }

  - name: a shared cause fires before its groups do, and folds only those
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_shared_cause_groups{cause="no_leader",subject="broker 2"}', values: 2x30 }
      - { series: 'lagtop_group_severity{group="a",severity="critical"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="own",severity="critical"}', values: 1x30 }
      - { series: 'lagtop_group_cause_info{group="a",rule="no_leader",shared_cause="no_leader"}', values: 1x30 }
      - { series: 'lagtop_group_cause_info{group="own",rule="stuck"}', values: 1x30 }
    alert_rule_test:
      - eval_time: 1m
        alertname: KafkaSharedCause
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: critical, shared_cause: no_leader }
            exp_annotations:
              summary: "Consumer groups have a shared cause: no_leader, broker 2 (2 groups)"
              command: lagtop -b 'b'
      - eval_time: 1m
        alertname: KafkaConsumerGroupFolded
        exp_alerts: [exp_labels: { group: a, severity: none }]
      - { eval_time: 9m, alertname: KafkaReplicasMissing, exp_alerts: [] }
      - eval_time: 11m
        alertname: KafkaReplicasMissing
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: warning }
            exp_annotations:
              summary: A broker has been down, or partitions have lacked replicas, for 10 minutes
              command: lagtop doctor -b 'b'

  - name: lost and skipped records fire, and a transaction marker does not
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_lost_records{group="lost"}', values: 0x3 500x20 }
      - { series: 'lagtop_group_lost_records{group="marker"}', values: 0x3 1x20 }
      - { series: 'lagtop_group_skipped_records_total{group="reset",cause="reset"}', values: 0x3 900x20 }
      - { series: 'lagtop_group_skipped_records_total{group="marker",cause="retention"}', values: 0x3 1x20 }
      - { series: 'lagtop_group_possibly_skipped_records{group="maybe"}', values: 0x3 700x4 0x20 }
      - { series: 'lagtop_group_possibly_skipped_records{group="reset"}', values: 0x30 }
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaConsumerGroupMayHaveSkipped
        exp_alerts:
          - exp_labels: { bootstrap: b, group: maybe, severity: warning }
            exp_annotations:
              runbook_url: ""
              summary: >-
                Consumer group maybe may have skipped records that are still in the log. Check whether it starts at the end
                without a valid offset
              command: lagtop -b 'b' --group='maybe'
      - { eval_time: 20m, alertname: KafkaConsumerGroupMayHaveSkipped, exp_alerts: [] }
      - eval_time: 5m
        alertname: KafkaConsumerGroupLostRecords
        exp_alerts:
          - exp_labels: { bootstrap: b, group: lost, severity: critical }
            exp_annotations: { runbook_url: "", summary: Consumer group lost has lost or skipped records, command: lagtop -b 'b' --group='lost' }
          - exp_labels: { bootstrap: b, group: reset, severity: critical }
            exp_annotations: { runbook_url: "", summary: Consumer group reset has lost or skipped records, command: lagtop -b 'b' --group='reset' }

  - name: a skip fires although its counter never rose, as in a new pod
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_skipped_records_total{group="g",cause="reset"}', values: 900x30 }
      - { series: 'lagtop_group_recently_skipped_records{group="g"}', values: 900x3 0x26 }
    alert_rule_test:
      - eval_time: 2m
        alertname: KafkaConsumerGroupLostRecords
        exp_alerts:
          - exp_labels: { bootstrap: b, group: g, severity: critical }
            exp_annotations: { runbook_url: "", summary: Consumer group g has lost or skipped records, command: lagtop -b 'b' --group='g' }
      - { eval_time: 10m, alertname: KafkaConsumerGroupLostRecords, exp_alerts: [] }

  - name: an empty cluster answers at the same address
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_cluster_info{cluster_id="old"}', values: 1x5 stale }
      - { series: 'lagtop_cluster_info{cluster_id="new"}', values: _x6 1x20 }
      - { series: lagtop_groups, values: 13x5 0x20 }
    alert_rule_test:
      - { eval_time: 5m, alertname: KafkaClusterChanged, exp_alerts: [] }
      - { eval_time: 5m, alertname: KafkaConsumerGroupsVanished, exp_alerts: [] }
      - eval_time: 7m
        alertname: KafkaClusterChanged
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: critical }
            exp_annotations: { summary: A cluster with another id answers at b, command: lagtop doctor -b 'b' }
      - eval_time: 9m
        alertname: KafkaConsumerGroupsVanished
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: critical }
            exp_annotations:
              summary: All consumer groups have vanished, so no group alert can fire
              command: lagtop doctor -b 'b'

  - name: a group that stays unknown fires, unless it reads no partitions
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_severity{group="g",severity="unknown"}
        values: 1x7 stale 1x20
      - series: lagtop_group_info{group="g",type="consumer"}
        values: 1x7 stale 1x20
      - series: lagtop_group_severity{group="workers",severity="unknown"}
        values: 1x30
      - series: lagtop_group_info{group="workers",type="connect"}
        values: 1x30
    alert_rule_test:
      - eval_time: 16m
        alertname: KafkaConsumerGroupUnknown
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: g, severity: warning }
            exp_annotations:
              runbook_url: ""
              summary: lagtop has had no verdict on g for 15 minutes, so its other alerts cannot fire
              command: lagtop -b 'b:9092' --group='g'

  - name: a change of severity does not restart the wait
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_severity{group="g",severity="critical"}
        values: 1x9 stale
      - series: lagtop_group_severity{group="g",severity="warn"}
        values: _x10 1x10
    alert_rule_test:
      - eval_time: 16m
        alertname: KafkaConsumerGroupDegraded
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: g, severity: warning }
            exp_annotations:
              runbook_url: ""
              summary: Consumer group g has been unhealthy for 15 minutes
              command: lagtop -b 'b:9092' --group='g'

  - name: crashes count, and a deployment does not
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_rebalances_total{group="g",cause="crashed"}
        values: 0+1x10
      - series: lagtop_group_rebalances_total{group="deployed",cause="left"}
        values: 0+5x10
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaConsumerGroupCrashing
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: g, severity: warning }
            exp_annotations:
              runbook_url: ""
              summary: Members of g keep crashing or polling too slowly
              command: lagtop -b 'b:9092' --group='g'

  - name: a pattern without a match fires until its group appears
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_pattern_unmatched{pattern="batch-*"}', values: 1x20 stale }
    alert_rule_test:
      - { eval_time: 14m, alertname: LagtopPatternUnmatched, exp_alerts: [] }
      - eval_time: 16m
        alertname: LagtopPatternUnmatched
        exp_alerts:
          - exp_labels: { bootstrap: b, pattern: batch-*, severity: warning }
            exp_annotations:
              summary: No consumer group matches batch-*, so no alert can fire for it
              command: journalctl --unit lagtop-exporter
      - { eval_time: 24m, alertname: LagtopPatternUnmatched, exp_alerts: [] }

  - name: missing data is an alert of its own
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_up
        values: 1x19 0x10
      - series: lagtop_complete
        values: 0x30
      - series: up{job="lagtop"}
        values: 1x25 0x5
    alert_rule_test:
      - eval_time: 16m
        alertname: LagtopIncompleteData
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", severity: warning }
            exp_annotations:
              summary: lagtop cannot read some groups or partitions, or its selection matches nothing
              command: lagtop doctor -b 'b:9092'
      - eval_time: 16m
        alertname: LagtopNoData
        exp_alerts: []
      - eval_time: 24m
        alertname: LagtopIncompleteData
        exp_alerts: []
      - eval_time: 23m
        alertname: LagtopNoData
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", severity: critical }
            exp_annotations:
              summary: lagtop cannot read the cluster, so no group alert can fire
              command: lagtop doctor -b 'b:9092'
      - eval_time: 23m
        alertname: LagtopExporterDown
        exp_alerts: []
      - eval_time: 29m
        alertname: LagtopExporterDown
        exp_alerts:
          - exp_labels: { job: lagtop, severity: critical }
            exp_annotations:
              summary: Prometheus cannot scrape lagtop, so no group alert can fire
              command: systemctl status lagtop-exporter

  - name: a rolling restart of the brokers fires nothing
    interval: 15s
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x80 }
      - { series: 'lagtop_shared_cause_groups{cause="broker_down",subject="broker 1"}', values: 0x15 stale }
      - { series: 'lagtop_shared_cause_groups{cause="broker_down",subject="broker 2"}', values: _x18 0x15 stale }
      - { series: 'lagtop_shared_cause_groups{cause="broker_down",subject="broker 3"}', values: _x36 0x15 stale }
    promql_expr_test:
      - { eval_time: 20m, expr: 'last_over_time(ALERTS{alertname=~"Kafka.*"}[20m])', exp_samples: [] }

  - name: a shared cause keeps the labels that its groups are routed by, and a second kind pages, too
    interval: 15s
    input_series:
      - { series: 'lagtop_info{bootstrap="b",namespace="kafka"}', values: 1x80 }
      - { series: 'lagtop_group_severity{group="a",severity="critical",namespace="kafka"}', values: 1x80 }
      - { series: 'lagtop_group_cause_info{group="a",shared_cause="leader",namespace="kafka"}', values: 1x80 }
      - { series: 'lagtop_group_severity{group="b",severity="critical",namespace="kafka"}', values: _x40 1x40 }
      - { series: 'lagtop_group_cause_info{group="b",shared_cause="host",namespace="kafka"}', values: _x40 1x40 }
    promql_expr_test:
      - expr: &shared count(ALERTS{alertname="KafkaSharedCause",alertstate="firing",namespace="kafka"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: *shared, eval_time: 12m, exp_samples: [{ labels: "{}", value: 2 }] }

  - name: one scrape with a shared cause neither pages nor folds
    interval: 15s
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x80 }
      - { series: 'lagtop_group_severity{group="a",severity="critical"}', values: 1x80 }
      - { series: 'lagtop_group_cause_info{group="a",rule="silent"}', values: 1x19 stale 1x60 }
      - { series: 'lagtop_group_cause_info{group="a",rule="silent",shared_cause="leader"}', values: _x20 1 stale }
    promql_expr_test:
      - eval_time: 20m
        expr: last_over_time(ALERTS{alertname=~"KafkaSharedCause|.*Folded",alertstate="firing"}[20m])
        exp_samples: []

  # The shared outage is over after 5 min. At 8 min, one group stops again by itself, and at 9 min the other one shares a cause.
  - name: the next outage pages, with or without a shared cause
    interval: 15s
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x80 }
      - { series: 'lagtop_group_severity{group="own",severity="critical"}', values: 1x19 stale _x11 1x48 }
      - { series: 'lagtop_group_severity{group="own",severity="ok"}', values: _x20 1x11 stale }
      - { series: 'lagtop_group_cause_info{group="own",shared_cause="leader"}', values: 1x19 stale }
      - { series: 'lagtop_group_cause_info{group="own",rule="stuck"}', values: _x32 1x48 }
      - { series: 'lagtop_group_severity{group="a",severity="critical"}', values: 1x19 stale _x15 1x44 }
      - { series: 'lagtop_group_severity{group="a",severity="ok"}', values: _x20 1x15 stale }
      - { series: 'lagtop_group_cause_info{group="a",shared_cause="leader"}', values: 1x19 stale _x15 1x44 }
    alert_rule_test:
      - eval_time: 7m
        alertname: KafkaConsumerGroupFolded
        exp_alerts: [exp_labels: { group: a, severity: none }, exp_labels: { group: own, severity: none }]
      - { eval_time: 10m, alertname: KafkaConsumerGroupFolded, exp_alerts: [exp_labels: { group: a, severity: none }] }
      - { eval_time: 8m, alertname: KafkaSharedCause, exp_alerts: [] }
      - eval_time: 10m
        alertname: KafkaSharedCause
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: critical, shared_cause: leader }
            exp_annotations: { summary: Consumer groups have a shared cause, command: lagtop -b 'b' }

  - name: a group that stays critical after the shared cause has ended pages for itself
    interval: 15s
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x80 }
      - { series: 'lagtop_group_severity{group="a",severity="critical"}', values: 1x80 }
      - { series: 'lagtop_group_cause_info{group="a",shared_cause="leader"}', values: 1x19 stale }
      - { series: 'lagtop_group_cause_info{group="a",rule="stuck"}', values: _x20 1x60 }
    alert_rule_test:
      - { eval_time: 10m, alertname: KafkaConsumerGroupFolded, exp_alerts: [exp_labels: { group: a, severity: none }] }
      - { eval_time: 11m, alertname: KafkaConsumerGroupFolded, exp_alerts: [] }

  - name: the pod that was replaced does not page for a group that recovers under the new one
    interval: 15s
    input_series:
      - { series: 'lagtop_info{instance="old",bootstrap="b"}', values: 1x20 stale }
      - { series: 'lagtop_group_severity{instance="old",group="g",severity="critical"}', values: _x18 1x2 stale }
      - { series: 'lagtop_info{instance="new",bootstrap="b"}', values: _x21 1x40 }
      - { series: 'lagtop_group_severity{instance="new",group="g",severity="ok"}', values: _x22 1x40 }
    alert_rule_test:
      - { eval_time: 8m, alertname: KafkaConsumerGroupCritical, exp_alerts: [] }

  - name: a dormant group pages for nothing, also after it was deleted
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_lost_records{group="console"}', values: 0x3 500x5 stale }
      - { series: 'lagtop_group_dormant{group="console"}', values: 1x9 stale }
    promql_expr_test:
      - { eval_time: 30m, expr: 'last_over_time(ALERTS{alertname=~"Kafka.*"}[30m])', exp_samples: [] }

  - name: dormant groups share one warning, and one for their losses; a console consumer counts in neither
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="old",severity="warn"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="older",severity="warn"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="console",severity="note"}', values: 1x30 }
      - { series: 'lagtop_group_dormant{group="old"}', values: 1x30 }
      - { series: 'lagtop_group_dormant{group="older"}', values: 1x30 }
      - { series: 'lagtop_group_dormant{group="console"}', values: 1x30 }
      - { series: 'lagtop_group_lost_records{group="old"}', values: 0x30 }
      - { series: 'lagtop_group_lost_records{group="older"}', values: 0x18 500x12 }
      - { series: 'lagtop_group_lost_records{group="console"}', values: 500x30 }
    alert_rule_test:
      - eval_time: 17m
        alertname: KafkaDormantGroups
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: warning }
            exp_annotations:
              summary: >-
                Dormant consumer groups have unread records (2 groups). Start their consumers, or set retired groups aside
                with --exclude-group
              command: lagtop -b 'b'
      - { eval_time: 17m, alertname: KafkaDormantGroupsLostRecords, exp_alerts: [] }
      - eval_time: 20m
        alertname: KafkaDormantGroupsLostRecords
        exp_alerts:
          - exp_labels: { bootstrap: b, severity: warning }
            exp_annotations:
              summary: Retention has deleted unread records of dormant consumer groups (1 groups)
              command: lagtop -b 'b'
    promql_expr_test:
      - { eval_time: 30m, expr: 'last_over_time(ALERTS{alertname=~"KafkaConsumer.*"}[30m])', exp_samples: [] }

  - name: the groups of one owner that were found stopped share an alert, until one has run
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="a",severity="critical"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="b",severity="critical"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="c",severity="critical"}', values: 1x30 }
      - { series: 'lagtop_group_found_stopped{group="a"}', values: 1x30 }
      - { series: 'lagtop_group_found_stopped{group="b"}', values: 1x20 stale }
      - { series: 'lagtop_group_found_stopped{group="c"}', values: 1x30 }
      - { series: 'lagtop_group_owner_info{group="a",owner="pay"}', values: 1x30 }
      - { series: 'lagtop_group_owner_info{group="b",owner="pay"}', values: 1x30 }
      - { series: 'lagtop_group_lost_records{group="c"}', values: 500x30 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, owner) (last_over_time(ALERTS{alertname=~"Kafka.*",alertstate="firing"}[20m]))
        exp_samples:
          - { labels: '{alertname="KafkaConsumerGroupsFoundStopped",owner="pay"}', value: 1 }
          - { labels: '{alertname="KafkaConsumerGroupsFoundStopped"}', value: 1 }
      - eval_time: 23m
        expr: count by (group) (ALERTS{alertname="KafkaConsumerGroupCritical",alertstate="firing"})
        exp_samples: [{ labels: '{group="b"}', value: 1 }]

  - name: losses page unless they are all in topics that the group has dropped
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x10 }
      - { series: 'lagtop_group_lost_records{group="dropped"}', values: 100+100x10 }
      - { series: 'lagtop_group_unsubscribed_lost_records{group="dropped"}', values: 100+100x10 }
      - { series: 'lagtop_group_lost_records{group="both"}', values: 150+100x10 }
      - { series: 'lagtop_group_unsubscribed_lost_records{group="both"}', values: 100+100x10 }
    promql_expr_test:
      - eval_time: 10m
        expr: count by (group) (last_over_time(ALERTS{alertname="KafkaConsumerGroupLostRecords"}[10m]))
        exp_samples: [{ labels: '{group="both"}', value: 1 }]

  - name: a critical group that vanishes has not recovered, and a state file that cannot be written is a warning
    interval: 1m
    input_series:
      - { series: 'lagtop_info{bootstrap="b"}', values: 1x30 }
      - { series: 'lagtop_group_severity{group="g",severity="critical"}', values: 1x9 stale }
      - { series: 'lagtop_group_vanished{group="g"}', values: _x10 1x20 }
      - { series: lagtop_state_saved, values: 1x5 0x25 }
    alert_rule_test:
      - eval_time: 25m
        alertname: KafkaConsumerGroupVanished
        exp_alerts:
          - exp_labels: { bootstrap: b, group: g, severity: critical }
            exp_annotations:
              runbook_url: ""
              summary: >-
                Consumer group g vanished while it was critical: its offsets expired, it was deleted, or an ACL hides it.
                Its consumers will start at their auto.offset.reset
              command: lagtop -b 'b'
      - eval_time: 25m
        alertname: LagtopStateNotSaved
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: lagtop cannot write its state file, so a restart would forget open incidents
              command: journalctl --unit lagtop-exporter

  - name: an alert has its group's owner through a lost scrape, and only a runbook on the web is a link
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x30
      - series: lagtop_group_severity{group="billing",severity="critical"}
        values: 1x30
      - series: lagtop_group_severity{group="search",severity="critical"}
        values: 1x30
      - series: lagtop_group_owner_info{group="billing",owner="payments",runbook="https://wiki.example.com/a?b=1&c=2"}
        values: 1x3 stale
      - series: lagtop_group_owner_info{group="search",owner="web",runbook="javascript:alert(1)"}
        values: 1x30
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaConsumerGroupCritical
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: billing, owner: payments, severity: critical }
            exp_annotations:
              recording: ""
              summary: Consumer group billing is critical
              command: lagtop -b 'b:9092' --group='billing'
              runbook_url: https://wiki.example.com/a?b=1&c=2
          - exp_labels: { bootstrap: "b:9092", group: search, owner: web, severity: critical }
            exp_annotations:
              runbook_url: ""
              recording: ""
              summary: Consumer group search is critical
              command: lagtop -b 'b:9092' --group='search'
