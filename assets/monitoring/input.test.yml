# promtool test rules input.test.yml
# It takes a day of samples, so it is apart from alerts.test.yml, and evaluates less often.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: input that stops after a day without a gap warns until it is back; a topic with pauses, or a new one, does not
    interval: 1m
    input_series:
      - series: lagtop_info{bootstrap="b:9092"}
        values: 1x1520
      - series: lagtop_group_written_records_per_second{group="busy"}
        values: 2000x1449 0x49 2000x20
      - series: lagtop_group_written_records_per_second{group="pauses"}
        values: 5x699 0x9 5x739 0x70
      - series: lagtop_group_written_records_per_second{group="new"}
        values: _x1000 5x449 0x70
    alert_rule_test:
      - &silent
        eval_time: 24h26m
        alertname: KafkaConsumerGroupInputStopped
        exp_alerts:
          - exp_labels: { bootstrap: "b:9092", group: busy, severity: warning }
            exp_annotations:
              runbook_url: ""
              summary: Consumer group busy has had no input for 15 minutes, after a day without a gap
              command: lagtop -b 'b:9092' --group='busy'
      - { <<: *silent, eval_time: 24h58m }
      - { <<: *silent, eval_time: 24h22m, exp_alerts: [] }
      - { <<: *silent, eval_time: 25h2m, exp_alerts: [] }
