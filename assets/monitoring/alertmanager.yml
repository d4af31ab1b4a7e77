# Merge this into Alertmanager's configuration. A shared cause then pages once, and not once for each of its groups.
# A critical group with a cause of its own still pages.
route:
  receiver: on-call
  routes:
    - matchers: [alertname = KafkaConsumerGroupFolded]
      receiver: nobody
    # One route for each `owner` of the configuration file. Shared causes, and groups without an owner, go to on-call.
    - matchers: [owner = payments]
      receiver: payments

receivers:
  - name: on-call
  - name: payments
  - name: nobody

inhibit_rules:
  - source_matchers: [alertname = KafkaConsumerGroupFolded]
    target_matchers: ['alertname =~ "KafkaConsumerGroup(Critical|Degraded)"']
    equal: [job, instance, group]
