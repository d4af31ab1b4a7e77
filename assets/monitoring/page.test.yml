rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a page has the cause, the recording and the group's own owner
    interval: 30s
    input_series:
      - {series: 'lagtop_info{bootstrap="b:9092"}', values: 1x40}
      - {series: 'lagtop_recording_info{path="/var/lib/private/lagtop/night.lagtop"}', values: 1x40}
      - {series: 'lagtop_group_severity{owner="data",group="tickets",severity="critical"}', values: 1x40}
      - {series: 'lagtop_group_owner_info{owner="data",exported_owner="shop",group="tickets"}', values: 1x40}
      - {series: 'lagtop_group_diagnosis_info{group="tickets",cause="the cause is unknown"}', values: 1x3 stale}
      - {series: 'lagtop_group_diagnosis_info{group="tickets",cause="a broker is slow or lost",subject="broker 3"}', values: _x4 1x30}
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaConsumerGroupCritical
        exp_alerts:
          - exp_labels: {bootstrap: "b:9092", group: tickets, owner: shop, severity: critical}
            exp_annotations:
              summary: "Consumer group tickets is critical: a broker is slow or lost (broker 3)"
              recording: sudo lagtop replay '/var/lib/private/lagtop/night.lagtop' --from=-1m --open='tickets'
              command: lagtop -b 'b:9092' --group='tickets'
              runbook_url: ""

  - name: after a shared cause, a group pages only after two minutes of its own
    interval: 30s
    input_series:
      - {series: 'lagtop_info{bootstrap="b:9092"}', values: 1x60}
      - {series: 'lagtop_group_cause_info{group="blip",shared_cause="standstill"}', values: 1x9 stale}
      - {series: 'lagtop_group_severity{group="blip",severity="critical"}', values: 1x9 stale _x5 1 stale}
      - {series: 'lagtop_group_severity{group="blip",severity="ok"}', values: _x10 1x5 stale 1x40}
      - {series: 'lagtop_group_cause_info{group="fault",shared_cause="standstill"}', values: 1x9 stale}
      - {series: 'lagtop_group_severity{group="fault",severity="critical"}', values: 1x9 stale _x5 1x40}
      - {series: 'lagtop_group_severity{group="fault",severity="ok"}', values: _x10 1x5 stale}
    promql_expr_test:
      - expr: &paged >-
          max by (group) (max_over_time((
            ALERTS{alertname="KafkaConsumerGroupCritical",alertstate="firing"}
            unless on (group) ALERTS{alertname="KafkaConsumerGroupFolded",alertstate="firing"}
          )[30m:30s]))
        eval_time: 9m
        exp_samples: []
      - {expr: *paged, eval_time: 10m30s, exp_samples: [{labels: '{group="fault"}', value: 1}]}
      - {expr: *paged, eval_time: 25m, exp_samples: [{labels: '{group="fault"}', value: 1}]}

  - name: a group that flaps between critical and warn pages after the shared cause
    interval: 30s
    input_series:
      - {series: 'lagtop_info{bootstrap="b:9092"}', values: 1x60}
      - {series: 'lagtop_group_cause_info{group="flaps",shared_cause="standstill"}', values: 1x9 stale}
      - series: 'lagtop_group_severity{group="flaps",severity="critical"}'
        values: 1x9 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2
      - series: 'lagtop_group_severity{group="flaps",severity="warn"}'
        values: _x10 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2 1 stale _x2
    promql_expr_test:
      - {expr: *paged, eval_time: 10m, exp_samples: []}
      - {expr: *paged, eval_time: 21m, exp_samples: [{labels: '{group="flaps"}', value: 1}]}

  - name: someone is told of a lost state and of a recording that has stopped
    interval: 30s
    input_series:
      - {series: 'up{job="lagtop"}', values: 1x40}
      - {series: lagtop_state_lost, values: 1x40}
      - {series: lagtop_recording_written, values: 0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="LagtopStateLost"}', value: 1}
          - {labels: '{alertname="LagtopNotRecording"}', value: 1}
