# Prometheus alerts for the meters of Spring Boot's Actuator. See ../operate/monitoring.md.
# All members of a cluster must have the same label 'job', and each one a label 'instance' of its own.
# So must all instances that share a database. They have no votes and no connections to each other, so the rules about
# those leave them out.
groups:
  - name: kv-server-cluster
    rules:
      - alert: KvNoLeader
        expr: kv_leader == 0 unless on (job, instance) kv_database_up
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has no leader, or its server has failed.'
          description: It refuses writes. /actuator/health has the reason.

      - alert: KvNoMajority
        expr: |
          count by (job) (kv_member_id == 1) <= count by (job) (min by (job, peer) (kv_peers_known) == 1) / 2
          unless on (job) kv_leader == 1
          unless on (job) kv_database_up
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: 'Too few members of {{ $labels.job }} are running: {{ $value }}.'
          description: The cluster cannot elect a leader until more than half of its members run.

      - alert: KvClusterSilent
        expr: count by (job) (last_over_time(kv_leader[1h])) unless on (job) kv_leader
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: No member of {{ $labels.job }} reports meters.
          description: All members are down, or their meters do not arrive. This alert ends after an hour.

      - alert: KvMemberDown
        expr: |
          min by (job, peer) (kv_peers_known) == 1
          unless on (job, peer) label_replace(kv_member_id == 1, "peer", "$1", "member", "(.+)")
          unless on (job) kv_database_up
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.peer }} of {{ $labels.job }} is not running.
          description: Start it, or replace it. Until then, the cluster tolerates one failure less.

      - alert: KvDecisionNeeded
        expr: max by (job) (kv_cluster_decision_needed) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The autopilot of {{ $labels.job }} has stopped, since its next step could lose writes.
          description: Delete no volume. The log and /actuator/kv say what you can choose.

      - alert: KvNoFailureTolerated
        expr: max by (job) (kv_cluster_failures_tolerated) == 0 and on (job) count by (job) (kv_member_id == 1) > 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The next failure of a member stops {{ $labels.job }}.
          description: Do not restart a member. /actuator/kv says whether one is missing, or a third member is needed.

      - alert: KvPeerUnreachable
        expr: |
          kv_peers_known == 1
          and on (job, peer) label_replace(kv_member_id == 1, "peer", "$1", "member", "(.+)")
          unless on (job, instance, peer) label_replace(kv_member_id, "peer", "$1", "member", "(.+)")
          unless on (job, instance, peer) kv_peers_active > 0
          unless on (job) kv_database_up
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has no connection to member {{ $labels.peer }}, which is running.'
          description: Check the network, the peer URL and the certificates. The log has the reason.

      - alert: KvFrequentLeaderChanges
        expr: |
          max by (job) (increase(kv_leader_changes_total[15m])) >= 4
          unless on (job) last_over_time(kv_database_up[15m])
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} has changed {{ $value | printf "%.0f" }} times in 15 minutes.
          description: Look for slow disks, a slow network, long garbage collections and throttled processors.

      - alert: KvSlowPeer
        expr: histogram_quantile(0.99, sum by (job, instance, peer, le) (rate(kv_peers_roundtrips_seconds_bucket[5m]))) > 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.peer }} responds slowly to {{ $labels.instance }}.
          description: One message in a hundred takes {{ $value | humanizeDuration }} or longer.

      - alert: KvFailedProposals
        expr: rate(kv_proposals_failed_total[15m]) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanize }} writes per second fail or time out on {{ $labels.instance }}.'
          description: The cluster or its database is overloaded, or often unavailable.

  - name: kv-server-calls
    rules:
      - alert: KvSomeCallsFail
        expr: |
          sum by (job, instance, service, method) (rate(kv_grpc_calls_handled_total{
            status=~"UNKNOWN|FAILED_PRECONDITION|RESOURCE_EXHAUSTED|INTERNAL|UNAVAILABLE|DATA_LOSS|DEADLINE_EXCEEDED"}[5m]))
          / sum by (job, instance, service, method) (rate(kv_grpc_calls_handled_total[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls of {{ $labels.method }} fail on {{ $labels.instance }}.'
          description: The tag 'status' of kv.grpc.calls.handled shows the errors.

      - alert: KvManyCallsFail
        expr: |
          sum by (job, instance, service, method) (rate(kv_grpc_calls_handled_total{
            status=~"UNKNOWN|FAILED_PRECONDITION|RESOURCE_EXHAUSTED|INTERNAL|UNAVAILABLE|DATA_LOSS|DEADLINE_EXCEEDED"}[5m]))
          / sum by (job, instance, service, method) (rate(kv_grpc_calls_handled_total[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls of {{ $labels.method }} fail on {{ $labels.instance }}.'
          description: The tag 'status' of kv.grpc.calls.handled shows the errors.

      - alert: KvSlowRequests
        expr: histogram_quantile(0.99, sum by (job, instance, type, le) (rate(kv_requests_seconds_bucket[5m]))) > 0.15
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Requests of the type {{ $labels.type }} are slow on {{ $labels.instance }}.
          description: One in a hundred takes {{ $value | humanizeDuration }} or longer.

      - alert: KvSlowApplies
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kv_applies_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} applies requests slowly, and all other writes wait for them.'
          description: One in a hundred takes {{ $value | humanizeDuration }} or longer. Look for large transactions and deletes.

      - alert: KvHistogramsMissing
        expr: |
          count by (job) (
            (kv_requests_seconds_count unless on (job, instance) kv_requests_seconds_bucket)
            or (kv_applies_seconds_count unless on (job, instance) kv_applies_seconds_bucket)
            or (kv_log_syncs_seconds_count unless on (job, instance) kv_log_syncs_seconds_bucket)
            or (kv_store_commits_seconds_count unless on (job, instance) kv_store_commits_seconds_bucket)
            or (kv_peers_roundtrips_seconds_count unless on (job, instance) kv_peers_roundtrips_seconds_bucket))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Timers of {{ $labels.job }} have no histograms, so the alerts about slowness cannot fire.
          description: Set management.metrics.distribution.slo, as the page Monitoring of the manual shows.

  - name: kv-server-store
    rules:
      - alert: KvAlarm
        expr: max by (job, member, type) (kv_alarms) == 1
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.member }} of {{ $labels.job }} has the alarm {{ $labels.type }}.
          description: >-
            The cluster refuses writes. Remove the cause, and then run 'etcdctl alarm disarm'. With the autopilot, a
            lack of space only stops writes if the member is 0, which means the cluster, and its alarm ends by itself.
            So does the alarm NOSPACE of instances that share a database.

      - alert: KvSlowSyncs
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kv_log_syncs_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk or the database of {{ $labels.instance }} is slow.
          description: One sync of the log in a hundred takes {{ $value | humanizeDuration }} or longer.

      - alert: KvVerySlowSyncs
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kv_log_syncs_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The disk or the database of {{ $labels.instance }} is too slow.
          description: One sync of the log in a hundred takes {{ $value | humanizeDuration }} or longer.

      - alert: KvSlowCommits
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kv_store_commits_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The store of {{ $labels.instance }} accepts writes slowly.
          description: One batch in a hundred takes {{ $value | humanizeDuration }} or longer.

      - alert: KvQuotaHalfUsed
        expr: (kv_store_live_ratio or kvserver_store_live_ratio) >= 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Live data takes {{ $value | humanizePercentage }} of the capacity of {{ $labels.instance }}.
          description: >-
            Sessions can be evicted above two thirds, and a compaction does not help. Delete data, or raise the limit
            that is reached first: kv.server.store.quota, kv.server.store.jdbc.key-quota or the heap.

      - alert: KvQuotaAlmostUsed
        expr: kv_store_size_bytes / (kv_store_quota_bytes > 0) > 0.95
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.'
          description: Writes are refused above it. Compact, defragment data on a disk, or raise kv.server.store.quota.

      - alert: KvFastGrowth
        expr: predict_linear(kv_store_size_bytes[4h], 4 * 3600) > (kv_store_quota_bytes > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: At its current growth, {{ $labels.instance }} reaches its quota within four hours.
          description: Look for the client that writes, and check kv.server.compaction.retention.

      - alert: KvFragmentedStore
        expr: kv_store_size_used_bytes / kv_store_size_bytes < 0.5 and kv_store_size_used_bytes > 100 * 1024 * 1024
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the store of {{ $labels.instance }} is live data.
          description: The rest counts towards the quota. 'etcdctl defrag' frees it.

      - alert: KvFewFileDescriptors
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) kv_leader
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: Without them, it cannot accept connections or open the files of its store.

  # See ../operate/database.md. The names with 'kvserver' are those of the command.
  - name: kv-server-database
    rules:
      - alert: KvDatabaseUnavailable
        expr: (kv_database_up or kvserver_database_up) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot use its database, or its server has failed.'
          description: Its calls fail until the cause is removed. The log and /actuator/health have the reason.

      - alert: KvDatabaseUnreliable
        expr: increase(kv_database_failures_total[5m]) > 0 or increase(kvserver_database_failures_total[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Statements of {{ $labels.instance }} fail again and again.
          description: Check the database, its limit of connections, and the network. The log has the errors.

      - alert: KvDatabaseSnapshotsFail
        expr: |
          sum by (job) (increase(kv_database_snapshot_failures_total[5m])
            or increase(kvserver_database_snapshot_failures_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} cannot write a snapshot to its database, or cannot delete the log before it.'
          description: The table of the log grows, and so does the time of a start. The leader logs the reason.

      - alert: KvDatabaseLeasesOverdue
        expr: |
          max by (job) ((kv_database_lease_overdue_seconds and kv_database_up == 1)
            or (kvserver_database_lease_overdue_seconds and kvserver_database_up == 1)) > 30
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Expired leases of {{ $labels.job }} do not end.
          description: The locks of dead holders stay taken. Look for instances that are slow or start again and again.

      - alert: KvDatabaseLostWrites
        expr: |
          sum by (job) (increase(kv_database_losses_total[1h]) or increase(kvserver_database_losses_total[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: The database of {{ $labels.job }} has gone back, and has lost writes that it had committed.
          description: >-
            The instances have continued with its data. Look for a restore, or a failover to a standby that lagged.
            This alert ends after an hour.

  # The limits assume the defaults of kv.backup.interval and kv.backup.verify-interval. See ../operate/backup.md.
  - name: kv-server-backups
    rules:
      - alert: KvBackupBehind
        expr: max by (job) (kv_backup_unarchived_seconds) > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Changes of {{ $labels.job }} have not been archived for {{ $value | humanizeDuration }}.
          description: A restore would lose them, or a member cannot read the location. /actuator/kv has the reason.

      - alert: KvBackupUnverified
        expr: min by (job) (kv_backup_verified_age_seconds) > 12 * 3600
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: No backup of {{ $labels.job }} was verified in the last 12 hours.
          description: A restore may fail. /actuator/kv of the leader has the reason.

      - alert: KvBackupFailing
        expr: kv_backup_problems > 0 or increase(kv_backup_failures_total[15m]) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: The backups of {{ $labels.instance }} have a lasting problem, or fail repeatedly.
          description: /actuator/kv, the console and the log have the reason.

  # Raise the limit if locks are meant to be held for longer, as by Spring Integration's LockRegistryLeaderInitiator.
  - name: kv-server-locks
    rules:
      - alert: KvLockHeldLong
        expr: kv_lock_held_age_seconds > 15 * 60
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has held a lock for {{ $value | humanizeDuration }}.'
          description: Its holder may be stuck. /actuator/kv of that instance lists the locks that it holds.

      - alert: KvLockRefused
        expr: increase(kv_lock_refused_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has asked for a lock too late, so the locked code has not run.'
          description: If that was a listener, its caller has not noticed. The log has the lock and the remedy.

  - name: kv-server-jobs
    rules:
      - alert: KvJobUnfinished
        expr: >-
          max by (job, role, name) (kv_job_last_unfinished_seconds)
          > max by (job, role, name) (kv_job_last_success_seconds)
        labels:
          severity: warning
        annotations:
          summary: A turn of {{ $labels.name }} in {{ $labels.job }} did not finish, and none has succeeded since.
          description: Its instance died or lost the leadership. Check what the job has done, and run it again.

      - alert: KvJobOverdue
        expr: max by (job, role, name) (kv_job_overdue_seconds) > 600
        labels:
          severity: warning
        annotations:
          summary: A turn of {{ $labels.name }} in {{ $labels.job }} is {{ $value | humanizeDuration }} late.
          description: The previous turn still runs, the scheduler has no free thread, or the record cannot be written.

      - alert: KvJobPaused
        expr: max by (job, role, name) (kv_job_paused) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The job {{ $labels.name }} in {{ $labels.job }} has been paused for an hour.
          description: Resume it in the console, or silence this alert.

  - name: kv-server-budgets
    rules:
      - alert: KvLoginsEvicted
        expr: sum by (job) (increase(kv_session_evicted_logins_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Users of {{ $labels.job }} were logged out, since the sessions have reached their limit.
          description: Enlarge the store or kv.client.budgets.sessions, or make sessions smaller or shorter.
      - alert: KvBudgetRefusals
        expr: sum by (job, feature) (increase(kv_budget_refusals_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: The store had no room for writes to the {{ $labels.feature }} of {{ $labels.job }}.
          description: Delete data, enlarge the store, or raise the limit in kv.client.budgets.
