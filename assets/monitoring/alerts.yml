# Alert rules for `lagtop exporter`, scraped as job "lagtop". docs/monitoring.md explains them.
#
# People paste `command` into a shell, and any Kafka client can name a group. So unusual characters become wildcards.
#
# A failed scrape, a restart of lagtop or an unknown verdict is no recovery. The recording rules bridge two minutes of that,
# so that an alert's wait does not start over, and `keep_firing_for` (Prometheus 2.42 or later) holds a firing one longer.
#
# A new label would restart an alert, so the cause is only in its text. For the same reason, the owner is looked up a day
# back, and not joined: it outlasts a lost scrape, and a group that vanishes. A group without an owner has no such label.
groups:
  - name: lagtop
    rules:
      - record: lagtop:info
        expr: >-
          topk by (job, instance) (1, last_over_time(lagtop_info{bootstrap!=""}[10m]))

      # A group that is missing from a complete scrape was deleted. If another pod has taken over the cluster, its word counts.
      - record: lagtop:group_severity
        expr: >-
          lagtop_group_severity{severity=~"warn|critical"}
          or (
            last_over_time(lagtop_group_severity{severity=~"warn|critical"}[2m])
            and ignoring (severity) lagtop_group_severity{severity="unknown"}
          )
          or (
            last_over_time(lagtop_group_severity{severity=~"warn|critical"}[2m])
            unless ignoring (severity) lagtop_group_severity
            unless on (job, instance) (lagtop_info unless on (job, instance) lagtop_complete == 0)
            unless on (job, instance) ((lagtop:info unless on (job, instance) lagtop_info) and on (job, bootstrap) lagtop_info)
          )

      - record: lagtop:group_cause
        expr: >-
          lagtop_group_cause_info
          or (last_over_time(lagtop_group_cause_info[7m]) unless on (job, instance, group) lagtop_group_cause_info)

      - record: lagtop:group_diagnosis
        expr: >-
          lagtop_group_diagnosis_info
          or on (job, instance, group) (
            lagtop:group_diagnosis and on (job, instance, group) last_over_time(lagtop_group_diagnosis_info[7m])
          )

      # The critical groups that have a shared cause. A group keeps it through a lost scrape. Once the cause has paged, the
      # group also keeps it for six minutes after its end, to catch up. A group that has recovered in between does not.
      - record: lagtop:group_shared_cause
        expr: >-
          lagtop:group_severity{severity="critical"}
          * on (job, instance, group) group_left (shared_cause) lagtop_group_cause_info{shared_cause!=""}
          or on (job, instance, group) (
            lagtop:group_shared_cause
            and on (job, instance, group) lagtop:group_severity{severity="critical"}
            and on (job, instance, group) last_over_time(lagtop_group_cause_info{shared_cause!=""}[6m])
            unless on (job, instance, group) (
              lagtop_group_cause_info
              unless on (job, instance, group) ALERTS{alertname="KafkaConsumerGroupFolded",alertstate="firing"}
            )
          )

      # It stands for the alerts of its groups, so it keeps the labels that those are routed by. Each kind of cause pages.
      - alert: KafkaSharedCause
        expr: >-
          count without (group, severity) (lagtop:group_shared_cause)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            Consumer groups have a shared cause
            {{- range printf "last_over_time(lagtop_shared_cause_groups{job=%q,instance=%q,cause=%q}[8m]) > 0" $labels.job $labels.instance $labels.shared_cause | query -}}
            : {{ .Labels.cause }}{{ with .Labels.subject }}, {{ . }}{{ end }} ({{ .Value }} groups){{ end }}
          command: lagtop -b '{{ $labels.bootstrap }}'

      # It pages nobody. alertmanager.yml folds the group's own alerts into the one above while this one fires. It outlasts
      # those after a recovery, and ends once the group has been critical for two minutes and has no shared cause. Their own
      # wait cannot see to that: `keep_firing_for` has kept them firing. A group that flaps is never critical for that long,
      # so the folding also ends 15 minutes after the cause.
      - alert: KafkaConsumerGroupFolded
        expr: >-
          max without (severity, shared_cause) (lagtop:group_shared_cause)
          or (
            max without (alertname, alertstate, severity) (ALERTS{alertname="KafkaConsumerGroupFolded",alertstate="firing"})
            and on (job, instance, group) last_over_time(lagtop:group_severity{severity="critical"}[6m])
            and on (job, instance, group) last_over_time(lagtop_group_cause_info{shared_cause!=""}[15m])
            unless on (job, instance, group) (
              lagtop:group_severity{severity="critical"}
              unless on (job, instance, group) last_over_time(lagtop_group_severity{severity=~"ok|note|warn"}[2m])
            )
          )
        for: 1m
        labels:
          severity: none

      - record: lagtop:replicas_missing
        expr: >-
          max without (cause) (last_over_time(lagtop_shared_cause_groups{cause=~"broker_down|under_min_isr|no_leader|commits_fail"}[1m]))

      # In a rolling restart, some broker is always down, but never the same one for long.
      - alert: KafkaReplicasMissing
        expr: >-
          max without (subject) (
            lagtop:replicas_missing and lagtop:replicas_missing offset 5m and lagtop:replicas_missing offset 9m
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A broker has been down, or partitions have lacked replicas, for 10 minutes
          command: &doctor lagtop doctor -b '{{ $labels.bootstrap }}'

      # lagtop finds dozens of stopped groups when it first meets a cluster, so those of one owner share an alert.
      - record: lagtop:found_stopped
        expr: >-
          max without (severity) (lagtop:group_severity{severity="critical"})
          and last_over_time(lagtop_group_found_stopped[2m])
          unless ignoring (severity) (lagtop_group_severity{severity="critical"} unless ignoring (severity) lagtop_group_found_stopped)

      - alert: KafkaConsumerGroupsFoundStopped
        expr: >-
          count without (group) (
            lagtop:found_stopped
            * on (job, instance, group) group_left (owner) max by (job, instance, group, owner) (
              label_replace(last_over_time(lagtop_group_owner_info[2m]), "owner", "$1", "exported_owner", "(.+)")
            )
            or on (job, instance, group) lagtop:found_stopped
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            Consumer groups had stopped before lagtop began, and have unread records ({{ $value }} groups). Start their
            consumers, or set retired groups aside with --exclude-group
          command: lagtop -b '{{ $labels.bootstrap }}'

      - alert: KafkaConsumerGroupCritical
        expr: >-
          (lagtop:group_severity{severity="critical"} unless ignoring (severity) lagtop:found_stopped)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
          owner: &owner >-
            {{ with printf "lagtop_group_owner_info{job=%[1]q,instance=%[2]q,group=%[3]q} or last_over_time(lagtop_group_owner_info{job=%[1]q,instance=%[2]q,group=%[3]q}[1d])" $labels.job $labels.instance $labels.group | query -}}
            {{ or (first .).Labels.exported_owner (first .).Labels.owner }}{{ end }}
        annotations:
          runbook_url: &runbook >-
            {{ with printf "lagtop_group_owner_info{job=%[1]q,instance=%[2]q,group=%[3]q} or last_over_time(lagtop_group_owner_info{job=%[1]q,instance=%[2]q,group=%[3]q}[1d])" $labels.job $labels.instance $labels.group | query -}}
            {{ with (first .).Labels.runbook }}{{ if match "^(?i)https?://" . }}{{ . }}{{ end }}{{ end }}{{ end }}
          summary: >-
            Consumer group {{ $labels.group }} is critical
            {{- with printf "lagtop:group_diagnosis{job=%q,instance=%q,group=%q}" $labels.job $labels.instance $labels.group | query -}}
            {{ with (first .).Labels }}: {{ .cause }}{{ with .subject }} ({{ . }}){{ end }}{{ end }}{{ else }}
            {{- with printf "lagtop:group_cause{job=%q,instance=%q,group=%q}" $labels.job $labels.instance $labels.group | query -}}
            {{ with (first .).Labels }}: {{ .rule }}{{ with .remedy }}; remedy: {{ . }}{{ end }}{{ end }}{{ end }}{{ end }}
          # Unlike `command`, this knows what the exporter saw. It runs where the exporter does. The shipped units keep the
          # file below /var/lib/private, which only root may enter.
          recording: >-
            {{ with printf "last_over_time(lagtop_recording_info{job=%q,instance=%q}[10m])" $labels.job $labels.instance | query -}}
            {{ if match "^/var/lib/private/" (first .).Labels.path }}sudo {{ end -}}
            lagtop replay '{{ (first .).Labels.path }}' --from=-1m
            --open='{{ reReplaceAll "[^A-Za-z0-9._-]+" "*" $labels.group }}'{{ end }}
          command: &open >-
            lagtop -b '{{ $labels.bootstrap }}' --group='{{ reReplaceAll "[^A-Za-z0-9._-]+" "*" $labels.group }}'

      - alert: KafkaConsumerGroupDegraded
        expr: >-
          (
            max without (severity) (lagtop:group_severity)
            unless last_over_time(lagtop_group_dormant[3m]) == 1
            unless lagtop:found_stopped
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: Consumer group {{ $labels.group }} has been unhealthy for 15 minutes
          command: *open

      # A large cluster has hundreds of dormant groups, so they share one alert, and one more for their losses. A console
      # consumer is dormant too, but no warning.
      - record: lagtop:dormant_backlog
        expr: >-
          max without (severity) (lagtop:group_severity) and last_over_time(lagtop_group_dormant[3m]) == 1

      - alert: KafkaDormantGroups
        expr: >-
          count without (group) (lagtop:dormant_backlog)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Dormant consumer groups have unread records ({{ $value }} groups). Start their consumers, or set retired groups
            aside with --exclude-group
          command: lagtop -b '{{ $labels.bootstrap }}'

      - alert: KafkaDormantGroupsLostRecords
        expr: >-
          count without (group) (max_over_time(lagtop_group_lost_records[10m]) >= 2 and lagtop:dormant_backlog)
          * on (job, instance) group_left (bootstrap) lagtop:info
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Retention has deleted unread records of dormant consumer groups ({{ $value }} groups)
          command: lagtop -b '{{ $labels.bootstrap }}'

      - alert: KafkaConsumerGroupCrashing
        expr: >-
          (sum without (cause) (increase(lagtop_group_rebalances_total{cause=~"crashed|slow_poll"}[15m])) >= 3)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: Members of {{ $labels.group }} keep crashing or polling too slowly
          command: *open

      # Records are lost while the commit is before the log start, and skipped when it leaps. A dormant group never
      # pages, so its losses are in KafkaDormantGroupsLostRecords. One that was found stopped has paged with the others,
      # and a topic that a group has dropped is a warning.
      - alert: KafkaConsumerGroupLostRecords
        expr: >-
          (
            (
              sum without (cause) (increase(lagtop_group_skipped_records_total[10m])) >= 2
              or (
                max_over_time(lagtop_group_lost_records[10m]) >= 2
                unless max_over_time(lagtop_group_lost_records[10m]) <= max_over_time(lagtop_group_unsubscribed_lost_records[10m])
              )
              or max_over_time(lagtop_group_recently_skipped_records[5m]) >= 2
            )
            unless last_over_time(lagtop_group_dormant[11m]) == 1
            unless lagtop:found_stopped
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        labels:
          severity: critical
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: Consumer group {{ $labels.group }} has lost or skipped records
          command: *open

      # Reading the records would have left the same offsets, so this does not page.
      - alert: KafkaConsumerGroupMayHaveSkipped
        expr: >-
          (max_over_time(lagtop_group_possibly_skipped_records[10m]) >= 2 unless last_over_time(lagtop_group_dormant[11m]) == 1)
          * on (job, instance) group_left (bootstrap) lagtop:info
        labels:
          severity: warning
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: >-
            Consumer group {{ $labels.group }} may have skipped records that are still in the log. Check whether it starts at the
            end without a valid offset
          command: *open

      # The group's own alert resolves when its series end, although nothing has recovered.
      - alert: KafkaConsumerGroupVanished
        expr: >-
          lagtop_group_vanished
          * on (job, instance) group_left (bootstrap) lagtop:info
        keep_firing_for: 5m
        labels:
          severity: critical
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: >-
            Consumer group {{ $labels.group }} vanished while it was critical: its offsets expired, it was deleted, or an ACL hides it.
            Its consumers will start at their auto.offset.reset
          command: lagtop -b '{{ $labels.bootstrap }}'

      - alert: KafkaClusterChanged
        expr: >-
          (count by (job, instance) (last_over_time(lagtop_cluster_info[1h])) > 1)
          * on (job, instance) group_left (bootstrap) lagtop:info
        labels:
          severity: critical
        annotations:
          summary: A cluster with another id answers at {{ $labels.bootstrap }}
          command: *doctor

      - alert: KafkaConsumerGroupsVanished
        expr: >-
          (last_over_time(lagtop_groups[2m]) == 0 and max_over_time(lagtop_groups[1d]) > 0)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: All consumer groups have vanished, so no group alert can fire
          command: *doctor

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
          owner: *owner
        annotations:
          runbook_url: *runbook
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
          command: *doctor

      - alert: LagtopIncompleteData
        expr: >-
          (last_over_time(lagtop_complete[2m]) == 0 and max_over_time(lagtop_up[2m]) == 1)
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: lagtop cannot read some groups or partitions, or its selection matches nothing
          command: *doctor

      # Each pattern has its own alert, so you can silence one whose groups come and go.
      - alert: LagtopPatternUnmatched
        expr: >-
          last_over_time(lagtop_pattern_unmatched[2m])
          * on (job, instance) group_left (bootstrap) lagtop:info
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: No consumer group matches {{ $labels.pattern }}, so no alert can fire for it
          command: journalctl --unit lagtop-exporter

      - alert: LagtopStateNotSaved
        expr: >-
          last_over_time(lagtop_state_saved[2m]) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: lagtop cannot write its state file, so a restart would forget open incidents
          command: journalctl --unit lagtop-exporter

      - alert: LagtopStateLost
        expr: >-
          last_over_time(lagtop_state_lost[2m]) == 1
        labels:
          severity: warning
        annotations:
          summary: lagtop could not read its state file, so a dead service may pass for dormant
          command: journalctl --unit lagtop-exporter

      - alert: LagtopNotRecording
        expr: >-
          last_over_time(lagtop_recording_written[2m]) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: lagtop cannot write its recording, so the next incident cannot be replayed
          command: journalctl --unit lagtop-exporter

      - alert: LagtopExporterDown
        expr: >-
          up{job="lagtop"} == 0 or absent(up{job="lagtop"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape lagtop, so no group alert can fire
          command: systemctl status lagtop-exporter

  # These read a day of samples, so they run once a minute.
  - name: lagtop-input
    interval: 1m
    rules:
      - record: lagtop:group_input:max5m
        expr: >-
          max_over_time(lagtop_group_written_records_per_second[5m])

      # No input for 15 minutes, after a day without a gap of 5. It lasts until input arrives, also through a restart of lagtop.
      - alert: KafkaConsumerGroupInputStopped
        expr: >-
          (
            (
              max_over_time(lagtop_group_written_records_per_second[15m]) == 0
              and min_over_time(lagtop:group_input:max5m[1d] offset 15m) > 0
              and lagtop:group_input:max5m offset 1d
            )
            or (
              max_over_time(lagtop_group_written_records_per_second[15m]) == 0
              and on (job, instance, group) ALERTS{alertname="KafkaConsumerGroupInputStopped",alertstate="firing"}
            )
          )
          * on (job, instance) group_left (bootstrap) lagtop:info
        labels:
          severity: warning
          owner: *owner
        annotations:
          runbook_url: *runbook
          summary: Consumer group {{ $labels.group }} has had no input for 15 minutes, after a day without a gap
          command: *open
