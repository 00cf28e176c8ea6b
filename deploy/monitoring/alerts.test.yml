# Run with: promtool test rules alerts.test.yml
# Each alert must fire for the instance "bad" and not for "good".
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{instance="good"}', values: 1x30}
      - {series: 'up{instance="bad"}', values: 1 0+0x29}
      - {series: 'redis_up{instance="good"}', values: 1x30}
      - {series: 'redis_up{instance="bad"}', values: 1 stale}
      - {series: 'vigil_proxy_info{instance="good"}', values: 1x30}
      - {series: 'vigil_proxy_info{instance="bad"}', values: 1 stale}
    alert_rule_test:
      - alertname: VigilProxyDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "The proxy bad does not answer scrapes."
              runbook: docs/operate/troubleshooting.md#bring-back-a-proxy
      - alertname: VigilDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "bad does not answer scrapes."
              runbook: docs/operate/troubleshooting.md#check-a-silent-node

  - interval: 1m
    input_series:
      - {series: 'redis_sentinel_master_status{instance="good", master_name="g"}', values: 1x30}
      - {series: 'redis_sentinel_master_status{instance="bad", master_name="g"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilPrimaryDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, master_name: g}
            exp_annotations:
              summary: "The primary of g is down and has not been replaced."
              runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

  - interval: 1m
    input_series:
      - {series: 'redis_sentinel_master_ckquorum_status{instance="good", master_name="g"}', values: 1x30}
      - {series: 'redis_sentinel_master_ckquorum_status{instance="bad", master_name="g"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilNoQuorum
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, master_name: g}
            exp_annotations:
              summary: "SENTINEL CKQUORUM g fails on bad."
              runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

  - interval: 1m
    input_series:
      - {series: 'vigil_sentinel_failover_possible{instance="good", master_name="g"}', values: 1x30}
      - {series: 'vigil_sentinel_failover_possible{instance="bad", master_name="g"}', values: 0+0x30}
      - {series: 'redis_sentinel_master_ckquorum_status{instance="good", master_name="g"}', values: 1x30}
      - {series: 'redis_sentinel_master_ckquorum_status{instance="bad", master_name="g"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilCannotFailOver
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, master_name: g}
            exp_annotations:
              summary: "bad could not fail over g. Run vigil-cli --doctor."
              runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

  - interval: 1m
    input_series:
      - {series: 'redis_sentinel_master_ok_sentinels{instance="good", master_name="g"}', values: 3x30}
      - {series: 'redis_sentinel_master_ok_sentinels{instance="bad", master_name="g"}', values: 2x30}
      - {series: 'redis_sentinel_master_sentinels{instance="good", master_name="g"}', values: 3x30}
      - {series: 'redis_sentinel_master_sentinels{instance="bad", master_name="g"}', values: 3x30}
    alert_rule_test:
      - alertname: VigilSentinelMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, master_name: g}
            exp_annotations:
              summary: "A dead Sentinel still counts toward the majority of g."
              runbook: docs/operate/sentinel.md#replace-members

  - interval: 1m
    input_series:
      - {series: 'vigil_sentinel_config_writable{instance="good"}', values: 1x30}
      - {series: 'vigil_sentinel_config_writable{instance="bad"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilSentinelCannotSave
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad cannot save its configuration, so it cannot vote."
              runbook: docs/operate/troubleshooting.md#restore-sentinels-failover

  - interval: 1m
    input_series:
      - {series: 'vigil_failovers_total{instance="good"}', values: 1x30}
      - {series: 'vigil_failovers_total{instance="bad"}', values: 0+0x15 1x15}
    alert_rule_test:
      - alertname: VigilFailover
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: info, instance: bad}
            exp_annotations:
              summary: "bad saw a failover. Its console has the timeline."
              runbook: docs/operate/troubleshooting.md#find-the-cause-of-a-failover

  - interval: 1m
    input_series:
      - {series: 'redis_master_link_up{instance="good"}', values: 1x30}
      - {series: 'redis_master_link_up{instance="bad"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilReplicationDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad has no link to its primary."
              runbook: docs/operate/troubleshooting.md#repair-a-replica

  - interval: 1m
    input_series:
      - {series: 'redis_connected_slave_offset_bytes{instance="good", slave_state="online"}', values: 90+100x30}
      - {series: 'redis_connected_slave_offset_bytes{instance="bad", slave_state="online"}', values: 0+50x30}
      - {series: 'redis_master_repl_offset{instance="good"}', values: 100+100x30}
      - {series: 'redis_master_repl_offset{instance="bad"}', values: 100+100x30}
    alert_rule_test:
      - alertname: VigilReplicaLag
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, slave_state: online}
            exp_annotations:
              summary: "A replica of bad is more than 30 seconds behind."
              runbook: docs/operate/troubleshooting.md#repair-a-replica

  - interval: 1m
    input_series:
      - {series: 'vigil_tls_cert_expires_in_seconds{instance="good"}', values: 5000000-60x30}
      - {series: 'vigil_tls_cert_expires_in_seconds{instance="soon"}', values: 500000-60x30}
      - {series: 'vigil_tls_cert_expires_in_seconds{instance="bad"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilCertificateExpiring
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: soon}
            exp_annotations:
              summary: "A TLS certificate of soon expires within 14 days."
              runbook: docs/operate/security.md#renew-a-certificate
      - alertname: VigilCertificateExpired
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "A TLS certificate of bad has expired, so new connections and failovers fail."
              runbook: docs/operate/security.md#renew-a-certificate

  - interval: 1m
    input_series:
      - {series: 'vigil_kept_tail_bytes{instance="good"}', values: 0+0x30}
      - {series: 'vigil_kept_tail_bytes{instance="bad"}', values: 0+0x15 70x15}
    alert_rule_test:
      - alertname: VigilWritesLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad was demoted and saved writes that the new primary may lack. See vigil_kept_tail in INFO."
              runbook: docs/operate/recovery.md#replay-saved-writes

  - interval: 1m
    input_series:
      - {series: 'vigil_unavailable_seconds{instance="good"}', values: 0+0x30}
      - {series: 'vigil_unavailable_seconds{instance="bad"}', values: 0+60x30}
    alert_rule_test:
      - alertname: VigilNoVoterMajority
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "The strongly consistent primary bad is not serving."
              runbook: docs/operate/recovery.md#recover-when-most-nodes-are-gone

  - interval: 1m
    input_series:
      - {series: 'vigil_import_closed{instance="good"}', values: 0x17 1x3 0x9}
      - {series: 'vigil_import_closed{instance="bad"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilDataClosed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "bad refuses clients until a restore or import has finished."
              runbook: docs/operate/troubleshooting.md#writes-are-refused

  - interval: 1m
    input_series:
      - {series: 'vigil_writes_state{instance="good", state="ok"}', values: 1x30}
      - {series: 'vigil_writes_state{instance="replica", state="read-only"}', values: 1x30}
      - {series: 'vigil_writes_state{instance="bad", state="too-few-replicas"}', values: 1x30}
      - {series: 'redis_instance_info{instance="good", role="master"}', values: 1x30}
      - {series: 'redis_instance_info{instance="replica", role="slave"}', values: 1x30}
      - {series: 'redis_instance_info{instance="bad", role="master"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilWritesRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, state: too-few-replicas}
            exp_annotations:
              summary: "The primary bad refuses writes: too-few-replicas."
              runbook: docs/operate/troubleshooting.md#errors-that-applications-see

  - interval: 1m
    input_series:
      - {series: 'redis_errors_total{instance="good", err="OOM"}', values: 0x17 9x12}
      - {series: 'redis_errors_total{instance="good", err="ERR"}', values: 0+9x30}
      - {series: 'redis_errors_total{instance="bad", err="OOM"}', values: 0+9x30}
    alert_rule_test:
      - alertname: VigilCommandsRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, err: OOM}
            exp_annotations:
              summary: "bad keeps refusing commands with OOM."
              runbook: docs/operate/troubleshooting.md#errors-that-applications-see

  - interval: 1m
    input_series:
      - {series: 'vigil_voters_online{instance="good"}', values: 3x30}
      - {series: 'vigil_voters_online{instance="bad"}', values: 2x30}
      - {series: 'vigil_voters{instance="good"}', values: 3x30}
      - {series: 'vigil_voters{instance="bad"}', values: 3x30}
    alert_rule_test:
      - alertname: VigilVoterOffline
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "A voter of bad is offline."
              runbook: docs/operate/nodes.md#bring-back-a-node-that-is-down

  - interval: 1m
    input_series:
      - {series: 'vigil_group_has_primary{instance="good", master_name="g"}', values: 1x30}
      - {series: 'vigil_group_has_primary{instance="bad", master_name="g"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilGroupHasNoPrimary
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, master_name: g}
            exp_annotations:
              summary: "bad knows no primary of g. Its log says what it waits for."
              runbook: docs/operate/recovery.md#recover-when-most-nodes-are-gone

  - interval: 1m
    input_series:
      - {series: 'vigil_group_failover_possible{instance="good", master_name="g"}', values: 1x30}
      - {series: 'vigil_group_failover_possible{instance="bad", master_name="g"}', values: 0+0x30}
      - {series: 'vigil_group_has_primary{instance="good", master_name="g"}', values: 1x30}
      - {series: 'vigil_group_has_primary{instance="bad", master_name="g"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilGroupCannotFailOver
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, master_name: g}
            exp_annotations:
              summary: "g would not survive the loss of its primary. Run vigil-cli --doctor."
              runbook: docs/operate/troubleshooting.md#repair-a-sick-node

  - interval: 1m
    input_series:
      - {series: 'vigil_group_single_copy{instance="good"}', values: 0x18 1 1 0x10}
      - {series: 'vigil_group_single_copy{instance="bad"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilGroupSingleCopy
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad reports that the latest writes are on only one data node, or in only one of two sites. Run vigil status."
              runbook: docs/operate/recovery.md#while-a-data-node-is-away

  - interval: 1m
    input_series:
      - {series: 'vigil_group_node_health{instance="good", state="ok"}', values: 1x30}
      - {series: 'vigil_group_node_health{instance="bad", state="slow-disk"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilGroupNodeSick
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, state: slow-disk}
            exp_annotations:
              summary: "The group cannot rely on bad: slow-disk. Run vigil-cli --doctor."
              runbook: docs/operate/troubleshooting.md#repair-a-sick-node

  - interval: 1m
    input_series:
      - {series: 'vigil_group_clock_offset_seconds{instance="good", master_name="g"}', values: 0.2+0x30}
      - {series: 'vigil_group_clock_offset_seconds{instance="bad", master_name="g"}', values: -600+0x30}
    alert_rule_test:
      - alertname: VigilGroupClockDiffers
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, master_name: g}
            exp_annotations:
              summary: "The clock of bad differs from the time of g by over a second."
              runbook: docs/operate/group.md#clocks

  - interval: 1m
    input_series:
      - {series: 'vigil_group_last_loss_timestamp_seconds{instance="good"}', values: 0x90}
      - {series: 'vigil_group_last_loss_timestamp_seconds{instance="bad"}', values: 0x9 600x80}
    alert_rule_test:
      - alertname: VigilGroupLostWrites
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "The group of bad recovered from a lost majority or site within the last hour, and answered writes may be gone."
              runbook: docs/operate/recovery.md#after-a-loss
      - alertname: VigilGroupLostWrites
        eval_time: 80m

  - interval: 1m
    input_series:
      - {series: 'vigil_group_standby_lag_seconds{instance="good"}', values: 0.1+0x30}
      - {series: 'vigil_group_standby_lag_seconds{instance="bad"}', values: 0+60x30}
      - {series: 'vigil_group_active_site{instance="good", site="east"}', values: 1x30}
      - {series: 'vigil_group_active_site{instance="bad", site="east"}', values: 1x30}
      - {series: 'vigil_group_can_switch{instance="good"}', values: 1 0 0 1x27}
      - {series: 'vigil_group_can_switch{instance="bad"}', values: 0x30}
    alert_rule_test:
      - alertname: VigilCannotSwitchSites
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad would refuse a planned switch of sites. vigil status tells why."
              runbook: docs/operate/sites.md#check-that-a-switch-would-work
      - alertname: VigilStandbyBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, site: east}
            exp_annotations:
              summary: "bad sees the standby 300 s behind the active site, east. A forced switch would lose those writes."
              runbook: docs/operate/sites.md#monitor-the-standby

  - interval: 1m
    input_series:
      - {series: 'redis_cluster_state{instance="good"}', values: 1x30}
      - {series: 'redis_cluster_state{instance="bad"}', values: 1x30}
      - {series: 'redis_cluster_slots_ok{instance="good"}', values: 16384x30}
      - {series: 'redis_cluster_slots_ok{instance="bad"}', values: 16000x30}
    alert_rule_test:
      - alertname: VigilClusterDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "bad sees slots that are not served."
              runbook: docs/operate/troubleshooting.md#bring-a-cluster-back

  - interval: 1m
    input_series:
      - {series: 'redis_rdb_last_bgsave_status{instance="good"}', values: 1x30}
      - {series: 'redis_rdb_last_bgsave_status{instance="bad"}', values: 1x30}
      - {series: 'redis_aof_last_write_status{instance="good"}', values: 1x30}
      - {series: 'redis_aof_last_write_status{instance="bad"}', values: 0+0x30}
    alert_rule_test:
      - alertname: VigilPersistenceFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "bad cannot write its snapshot or AOF."
              runbook: docs/operate/persistence.md#failing-disks

  - interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{instance="good"}', values: 80x30}
      - {series: 'redis_memory_used_bytes{instance="bad"}', values: 95x30}
      - {series: 'vigil_maxmemory_effective{instance="good"}', values: 100x30}
      - {series: 'vigil_maxmemory_effective{instance="bad"}', values: 100x30}
      - {series: 'redis_instance_info{instance="good", maxmemory_policy="noeviction"}', values: 1x30}
      - {series: 'redis_instance_info{instance="bad", maxmemory_policy="noeviction"}', values: 1x30}
    alert_rule_test:
      - alertname: VigilMemoryNearLimit
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad uses over 90% of its memory and does not evict."
              runbook: docs/operate/troubleshooting.md#free-memory

  - interval: 1m
    input_series:
      - {series: 'redis_rejected_connections_total{instance="good"}', values: 4x30}
      - {series: 'redis_rejected_connections_total{instance="bad"}', values: 0+1x30}
    alert_rule_test:
      - alertname: VigilRejectedConnections
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad is rejecting connections."
              runbook: docs/operate/troubleshooting.md#make-room-for-connections

  - interval: 1m
    input_series:
      - {series: 'vigil_backup_archive_age_seconds{instance="good"}', values: 1x17 90 150 1x10}
      - {series: 'vigil_backup_archive_age_seconds{instance="bad"}', values: 0+60x30}
      - {series: 'vigil_backup_archive_age_seconds{instance="dead"}', values: 1x3 stale}
      - {series: 'up{instance="good"}', values: 1x30}
      - {series: 'up{instance="dead"}', values: 1x3 0+0x26}
      - {series: 'up{instance="other"}', values: 0+0x30}
      - {series: 'vigil_backup_gaps_total{instance="good"}', values: 0x30}
      - {series: 'vigil_backup_archive_age_seconds{instance="hourly"}', values: 0+60x30}
      - {series: 'vigil_backup_upload_interval_seconds{instance="hourly"}', values: 3600x30}
      - {series: 'vigil_backup_gaps_total{instance="bad"}', values: 0+0x10 1x19}
    alert_rule_test:
      - alertname: VigilBackupBehind
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: "The archive of bad lacks more than a minute of writes."
              runbook: docs/operate/backup.md#repair-a-backup
      - alertname: VigilBackupDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: dead}
            exp_annotations:
              summary: "The backup dead does not answer scrapes."
              runbook: docs/operate/backup.md#repair-a-backup
      - alertname: VigilBackupGap
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "The archive of bad has a new gap. Run vigil backup list."
              runbook: docs/operate/backup.md#repair-a-backup

  # Pods that are replaced after ten minutes, and a process that restarts under the same name.
  - interval: 1m
    input_series:
      - {series: 'vigil_backup_archive_age_seconds{job="crashing", instance="a"}', values: 1x9 stale}
      - {series: 'up{job="crashing", instance="b"}', values: _x10 0x120}
      - {series: 'vigil_backup_archive_age_seconds{job="pending", instance="c"}', values: 1x9 stale}
      - {series: 'vigil_backup_archive_age_seconds{job="late", instance="d"}', values: 1x9 stale}
      - {series: 'vigil_backup_archive_age_seconds{job="late", instance="e"}', values: _x13 1x120}
      - {series: 'vigil_backup_gaps_total{job="late", instance="e"}', values: _x13 1x120}
      - {series: 'vigil_backup_gaps_total{instance="f"}', values: 1x130}
      - {series: 'vigil_backup_uptime_seconds{instance="f"}', values: 0+60x100 0+60x30}
    alert_rule_test:
      - alertname: VigilBackupMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: crashing}
            exp_annotations:
              summary: "The job crashing no longer has a running backup."
              runbook: docs/operate/backup.md#repair-a-backup
          - exp_labels: {severity: critical, job: pending}
            exp_annotations:
              summary: "The job pending no longer has a running backup."
              runbook: docs/operate/backup.md#repair-a-backup
      - alertname: VigilBackupGap
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, job: late, instance: e}
            exp_annotations:
              summary: "The archive of e has a new gap. Run vigil backup list."
              runbook: docs/operate/backup.md#repair-a-backup
      - alertname: VigilBackupGap
        eval_time: 110m
        exp_alerts:
          - exp_labels: {severity: warning, instance: f}
            exp_annotations:
              summary: "The archive of f has a new gap. Run vigil backup list."
              runbook: docs/operate/backup.md#repair-a-backup

  - interval: 1m
    input_series:
      - {series: 'vigil_shards{instance="good"}', values: 2x30}
      - {series: 'vigil_shards{instance="bad"}', values: 2x30}
      - {series: 'vigil_shards_member_has_primary{instance="good", shard="d:1"}', values: 1x19 0 1x10}
      - {series: 'vigil_shards_member_has_primary{instance="bad", shard="d:1"}', values: 0x30}
      - {series: 'vigil_shards_cross_slot_errors_total{instance="good"}', values: 0 3x29}
      - {series: 'vigil_shards_cross_slot_errors_total{instance="bad"}', values: 0x15 1x15}
      - {series: 'vigil_events_removed_unread_total{instance="good"}', values: 0 3x29}
      - {series: 'vigil_events_removed_unread_total{instance="bad"}', values: 0x15 1x15}
      - {series: 'vigil_events_dropped_total{instance="full"}', values: 0x15 1x15}
      - {series: 'vigil_shard_waiting{instance="good"}', values: 0x15 1x15}
      - {series: 'vigil_shard_waiting{instance="bad"}', values: 1x30}
      - {series: 'vigil_shards_last_loss_timestamp_seconds{instance="good"}', values: 0x30}
      - {series: 'vigil_shards_last_loss_timestamp_seconds{instance="bad"}', values: 0x9 600x20}
    alert_rule_test:
      - alertname: VigilShardUnreachable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, shard: "d:1"}
            exp_annotations:
              summary: "bad reaches no primary of the shard d:1."
              runbook: docs/operate/shards.md#give-up-a-lost-shard
      - alertname: VigilShardWaiting
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "The shard of bad cannot join, or slots cannot move. Run vigil status."
              runbook: docs/operate/shards.md#watch-or-pause-the-moves
      - alertname: VigilEventsLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "An event stream of bad has lost events that were not read."
              runbook: docs/clients/events.md#lost-events
          - exp_labels: {severity: warning, instance: full}
            exp_annotations:
              summary: "An event stream of full has lost events that were not read."
              runbook: docs/clients/events.md#lost-events
      - alertname: VigilCrossSlotErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad refuses commands whose keys are in several slots."
              runbook: docs/operate/shards.md#libraries
      - alertname: VigilShardLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: "bad reports that a shard's keys were given up within the last hour."
              runbook: docs/operate/shards.md#give-up-a-lost-shard

  # Targets that change after ten minutes.
  - interval: 1m
    input_series:
      - {series: 'redis_up{job="pending", instance="a"}', values: 1x9 stale}
      - {series: 'redis_up{job="crashing", instance="b", pod="p"}', values: 1x9 stale}
      - {series: 'up{job="crashing", instance="c", pod="p"}', values: _x10 0x60}
      - {series: 'up{job="crashing", instance="d", pod="foreign"}', values: 0x70}
      - {series: 'redis_up{job="replaced", instance="e"}', values: 1x9 stale}
      - {series: 'redis_up{job="replaced", instance="f"}', values: _x11 1x60}
      - {series: 'redis_up{job="old-name", instance="g"}', values: 1x9 stale}
      - {series: 'redis_up{job="new-name", instance="g"}', values: _x11 1x60}
      - {series: 'redis_up{job="drained", instance="h"}', values: 1x9 stale}
      - {series: 'vigil_shard_is_first{job="drained", instance="h"}', values: 0x9 stale}
      - {series: 'redis_up{job="shared", instance="i"}', values: 1x9 stale}
      - {series: 'vigil_group_has_primary{job="shared", instance="i", master_name="gone"}', values: 1x9 stale}
      - {series: 'redis_up{job="shared", instance="j"}', values: 1x70}
      - {series: 'vigil_group_has_primary{job="shared", instance="j", master_name="alive"}', values: 1x70}
      - {series: 'redis_sentinel_master_ckquorum_status{job="shared", instance="k", master_name="unwatched"}', values: 1x9 stale}
    alert_rule_test:
      - alertname: VigilDeploymentGone
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: pending}
            exp_annotations:
              summary: "No node in the job pending answers scrapes."
              runbook: docs/operate/troubleshooting.md#bring-back-a-deployment
          - exp_labels: {severity: critical, job: crashing}
            exp_annotations:
              summary: "No node in the job crashing answers scrapes."
              runbook: docs/operate/troubleshooting.md#bring-back-a-deployment
          - exp_labels: {severity: critical, job: shared, master_name: gone}
            exp_annotations:
              summary: "No node of gone in the job shared answers scrapes."
              runbook: docs/operate/troubleshooting.md#bring-back-a-deployment
          - exp_labels: {severity: critical, job: shared, master_name: unwatched}
            exp_annotations:
              summary: "No node of unwatched in the job shared answers scrapes."
              runbook: docs/operate/troubleshooting.md#bring-back-a-deployment
      - alertname: VigilDown
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: crashing, instance: c, pod: p}
            exp_annotations:
              summary: "c does not answer scrapes."
              runbook: docs/operate/troubleshooting.md#check-a-silent-node
