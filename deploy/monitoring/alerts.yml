# Prometheus alert rules. Scrape vigil-http-port of every data node, Sentinel and proxy, and --metrics of vigil backup run.
# Each runbook is a section of the manual, which the Debian package installs under /usr/share/doc/vigil.
groups:
  - name: vigil
    rules:
      # A replaced pod keeps its name, but is a new instance.
      - alert: VigilDown
        expr: >-
          (up == 0 and on (job, instance) last_over_time(redis_up[1d]))
          or (up == 0 and on (job, namespace, pod, endpoint) last_over_time(redis_up{pod!=""}[1d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."
          runbook: docs/operate/troubleshooting.md#check-a-silent-node

      - alert: VigilProxyDown
        expr: up == 0 and on (job, instance) last_over_time(vigil_proxy_info[7d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The proxy {{ $labels.instance }} does not answer scrapes."
          runbook: docs/operate/troubleshooting.md#bring-back-a-proxy

      # A pending pod is no target at all. Targets that only have a new job name are left out, and so
      # are further shards: they can be drained, and VigilShardUnreachable reports a lost one.
      - alert: VigilDeploymentGone
        expr: >-
          group by (job, namespace, service, master_name) (
          (last_over_time(vigil_group_has_primary[7d]) or last_over_time(redis_sentinel_master_ckquorum_status[7d])
          or on (job, instance) last_over_time(redis_up[7d]))
          unless on (instance, pod) (vigil_group_has_primary or redis_sentinel_master_ckquorum_status or redis_up)
          unless on (job, instance) last_over_time(vigil_shard_is_first[7d]) == 0)
          unless on (job, namespace, service, master_name)
          (vigil_group_has_primary or redis_sentinel_master_ckquorum_status or redis_up)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No node{{ with $labels.master_name }} of {{ . }}{{ end }} in the job {{ $labels.job }} answers scrapes."
          runbook: docs/operate/troubleshooting.md#bring-back-a-deployment

      - alert: VigilPrimaryDown
        expr: max without (master_address, master_status) (redis_sentinel_master_status) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The primary of {{ $labels.master_name }} is down and has not been replaced."
          runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

      - alert: VigilNoQuorum
        expr: redis_sentinel_master_ckquorum_status == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "SENTINEL CKQUORUM {{ $labels.master_name }} fails on {{ $labels.instance }}."
          runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

      - alert: VigilCannotFailOver
        expr: vigil_sentinel_failover_possible == 0 and redis_sentinel_master_ckquorum_status == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} could not fail over {{ $labels.master_name }}. Run vigil-cli --doctor."
          runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

      - alert: VigilSentinelMissing
        expr: redis_sentinel_master_ok_sentinels < redis_sentinel_master_sentinels
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A dead Sentinel still counts toward the majority of {{ $labels.master_name }}."
          runbook: docs/operate/sentinel.md#replace-members

      - alert: VigilSentinelCannotSave
        expr: vigil_sentinel_config_writable == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot save its configuration, so it cannot vote."
          runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

      - alert: VigilFailover
        expr: increase(vigil_failovers_total[10m]) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} saw a failover. Its console has the timeline."
          runbook: docs/operate/troubleshooting.md#find-the-cause-of-a-failover

      - alert: VigilReplicationDown
        expr: redis_master_link_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no link to its primary."
          runbook: docs/operate/troubleshooting.md#repair-a-replica

      - alert: VigilReplicaLag
        expr: redis_connected_slave_offset_bytes{slave_state="online"} < on (job, instance) group_left () max by (job, instance) (redis_master_repl_offset offset 30s)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A replica of {{ $labels.instance }} is more than 30 seconds behind."
          runbook: docs/operate/troubleshooting.md#repair-a-replica

      # Lower the threshold if your certificates are short-lived.
      - alert: VigilCertificateExpiring
        expr: 0 < vigil_tls_cert_expires_in_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A TLS certificate of {{ $labels.instance }} expires within 14 days."
          runbook: docs/operate/security.md#renew-a-certificate

      - alert: VigilCertificateExpired
        expr: vigil_tls_cert_expires_in_seconds == 0
        labels: {severity: critical}
        annotations:
          summary: "A TLS certificate of {{ $labels.instance }} has expired, so new connections and failovers fail."
          runbook: docs/operate/security.md#renew-a-certificate

      - alert: VigilWritesLost
        expr: vigil_kept_tail_bytes > 0 and (changes(vigil_kept_tail_bytes[1h]) > 0 or redis_uptime_in_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was demoted and saved writes that the new primary may lack. See vigil_kept_tail in INFO."
          runbook: docs/operate/recovery.md#replay-saved-writes

      - alert: VigilNoVoterMajority
        expr: vigil_unavailable_seconds > 10
        labels: {severity: critical}
        annotations:
          summary: "The strongly consistent primary {{ $labels.instance }} is not serving."
          runbook: docs/operate/recovery.md#recover-when-most-nodes-are-gone

      - alert: VigilVoterOffline
        expr: vigil_voters_online < vigil_voters
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A voter of {{ $labels.instance }} is offline."
          runbook: docs/operate/nodes.md#bring-back-a-node-that-is-down

      - alert: VigilGroupHasNoPrimary
        expr: vigil_group_has_primary == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no primary of {{ $labels.master_name }}. Its log says what it waits for."
          runbook: docs/operate/recovery.md#recover-when-most-nodes-are-gone

      - alert: VigilGroupCannotFailOver
        expr: vigil_group_failover_possible == 0 and vigil_group_has_primary == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.master_name }} would not survive the loss of its primary. Run vigil-cli --doctor."
          runbook: docs/operate/troubleshooting.md#repair-a-sick-node

      - alert: VigilGroupSingleCopy
        expr: vigil_group_single_copy == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that the latest writes are on only one data node, or in only one of two sites. Run vigil status."
          runbook: docs/operate/recovery.md#while-a-data-node-is-away

      - alert: VigilGroupNodeSick
        expr: vigil_group_node_health{state!~"ok|catching-up"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group cannot rely on {{ $labels.instance }}: {{ $labels.state }}. Run vigil-cli --doctor."
          runbook: docs/operate/troubleshooting.md#repair-a-sick-node

      - alert: VigilGroupClockDiffers
        expr: abs(vigil_group_clock_offset_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the time of {{ $labels.master_name }} by over a second."
          runbook: docs/operate/group.md#clocks

      - alert: VigilGroupLostWrites
        expr: vigil_group_last_loss_timestamp_seconds > 0 and time() - vigil_group_last_loss_timestamp_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "The group of {{ $labels.instance }} recovered from a lost majority or site within the last hour, and answered writes may be gone."
          runbook: docs/operate/recovery.md#after-a-loss

      - alert: VigilStandbyBehind
        expr: vigil_group_standby_lag_seconds * on (job, instance) group_left (site) topk by (job, instance) (1, vigil_group_active_site) > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees the standby {{ $value | printf \"%.0f\" }} s behind the active site, {{ $labels.site }}. A forced switch would lose those writes."
          runbook: docs/operate/sites.md#monitor-the-standby

      - alert: VigilCannotSwitchSites
        expr: vigil_group_can_switch == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} would refuse a planned switch of sites. vigil status tells why."
          runbook: docs/operate/sites.md#check-that-a-switch-would-work

      - alert: VigilShardUnreachable
        expr: vigil_shards_member_has_primary == 0 and on (job, instance) vigil_shards > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no primary of the shard {{ $labels.shard }}."
          runbook: docs/operate/shards.md#give-up-a-lost-shard

      - alert: VigilShardWaiting
        expr: vigil_shard_waiting == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The shard of {{ $labels.instance }} cannot join, or slots cannot move. Run vigil status."
          runbook: docs/operate/shards.md#watch-or-pause-the-moves

      - alert: VigilCrossSlotErrors
        expr: increase(vigil_shards_cross_slot_errors_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses commands whose keys are in several slots."
          runbook: docs/operate/shards.md#libraries

      - alert: VigilShardLost
        expr: vigil_shards_last_loss_timestamp_seconds > 0 and time() - vigil_shards_last_loss_timestamp_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that a shard's keys were given up within the last hour."
          runbook: docs/operate/shards.md#give-up-a-lost-shard

      - alert: VigilClusterDown
        expr: redis_cluster_state == 0 or redis_cluster_slots_ok < 16384
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees slots that are not served."
          runbook: docs/operate/troubleshooting.md#bring-a-cluster-back

      - alert: VigilDataClosed
        expr: vigil_import_closed == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses clients until a restore or import has finished."
          runbook: docs/operate/troubleshooting.md#writes-are-refused

      # The states that are left out have their own alerts.
      - alert: VigilWritesRefused
        expr: >-
          vigil_writes_state{state!~"ok|importing|no-quorum|cluster-down"} == 1
          and on (job, instance) redis_instance_info{role="master"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The primary {{ $labels.instance }} refuses writes: {{ $labels.state }}."
          runbook: docs/operate/troubleshooting.md#errors-that-applications-see

      # Some refusals depend on the command, as in a full cache that has no key left to evict.
      - alert: VigilCommandsRefused
        expr: increase(redis_errors_total{err=~"OOM|NOREPLICAS|MASTERDOWN"}[3m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing commands with {{ $labels.err }}."
          runbook: docs/operate/troubleshooting.md#errors-that-applications-see

      - alert: VigilPersistenceFailing
        expr: redis_rdb_last_bgsave_status == 0 or redis_aof_last_write_status == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its snapshot or AOF."
          runbook: docs/operate/persistence.md#failing-disks

      - alert: VigilMemoryNearLimit
        expr: redis_memory_used_bytes / vigil_maxmemory_effective > 0.9 and on (job, instance) redis_instance_info{maxmemory_policy="noeviction"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 90% of its memory and does not evict."
          runbook: docs/operate/troubleshooting.md#free-memory

      - alert: VigilEventsLost
        expr: increase(vigil_events_removed_unread_total[15m]) > 0 or increase(vigil_events_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "An event stream of {{ $labels.instance }} has lost events that were not read."
          runbook: docs/clients/events.md#lost-events

      - alert: VigilRejectedConnections
        expr: increase(redis_rejected_connections_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections."
          runbook: docs/operate/troubleshooting.md#make-room-for-connections

      - alert: VigilBackupBehind
        expr: vigil_backup_archive_age_seconds > 60 unless vigil_backup_archive_age_seconds - vigil_backup_upload_interval_seconds <= 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The archive of {{ $labels.instance }} lacks more than a minute of writes."
          runbook: docs/operate/backup.md#repair-a-backup

      - alert: VigilBackupDown
        expr: up == 0 and on (job, instance) last_over_time(vigil_backup_archive_age_seconds[7d])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backup {{ $labels.instance }} does not answer scrapes."
          runbook: docs/operate/backup.md#repair-a-backup

      # A replaced pod is a new instance, and one that is pending is no target at all.
      - alert: VigilBackupMissing
        expr: >-
          group by (job, namespace, service)
          (last_over_time(vigil_backup_archive_age_seconds[7d]) unless on (instance, pod) vigil_backup_archive_age_seconds)
          unless on (job, namespace, service)
          (vigil_backup_archive_age_seconds or (up == 0 and on (job, instance) last_over_time(vigil_backup_archive_age_seconds[7d])))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The job {{ $labels.job }} no longer has a running backup."
          runbook: docs/operate/backup.md#repair-a-backup

      # A process may count a gap before its first scrape, which increase() does not see.
      - alert: VigilBackupGap
        expr: >-
          increase(vigil_backup_gaps_total[1h]) > 0
          or (vigil_backup_gaps_total > 0 and vigil_backup_uptime_seconds < 3600)
          or (vigil_backup_gaps_total > 0 unless last_over_time(vigil_backup_gaps_total[1d] offset 1h))
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.instance }} has a new gap. Run vigil backup list."
          runbook: docs/operate/backup.md#repair-a-backup
