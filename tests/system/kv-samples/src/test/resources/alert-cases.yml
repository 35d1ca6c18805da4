# Cases for 'promtool test rules'. In each one, alerts fire for the job 'bad', and none for similar values of other jobs.
rule_files: [../../../../../../docs/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: no leader, not during an election
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad"}', values: '0x30' }
      - { series: 'kv_leader{job="election"}', values: '1x19 0 1x9' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvNoLeader", job="bad"}', value: 1 }

  - name: one of two members runs, not if the other one is a learner
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad", instance="a"}', values: '0x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="a", peer="b"}', values: '0x30' }
      - { series: 'kv_leader{job="learner", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="learner", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="learner", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="learner", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="learner", instance="a", peer="b"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KvNoLeader", job="bad"}', value: 1 }
          - { labels: '{alertname="KvNoMajority", job="bad"}', value: 1 }

  - name: a majority runs without a leader
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad", instance="a"}', values: '0x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="c"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="b", member="b"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="KvNoLeader", job="bad"}', value: 1 }

  - name: all members are gone, not one of them
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad", instance="a"}', values: '1x5' }
      - { series: 'kv_leader{job="one", instance="a"}', values: '1x5' }
      - { series: 'kv_leader{job="one", instance="b"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvClusterSilent", job="bad"}', value: 1 }

  - name: no failure is tolerated, not during a restart or with a single member
    interval: 1m
    input_series:
      - { series: 'kv_cluster_failures_tolerated{job="bad", instance="a"}', values: '0x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_cluster_failures_tolerated{job="restart", instance="a"}', values: '1x15 0x14' }
      - { series: 'kv_member_id{job="restart", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="restart", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_cluster_failures_tolerated{job="single", instance="a"}', values: '0x30' }
      - { series: 'kv_member_id{job="single", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_cluster_failures_tolerated{job="complete", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="complete", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="complete", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="complete", instance="c", member="c"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvNoFailureTolerated", job="bad"}', value: 1 }

  - name: a decision is needed, not for a moment
    interval: 1m
    input_series:
      - { series: 'kv_cluster_decision_needed{job="bad", instance="a"}', values: '1x10' }
      - { series: 'kv_cluster_decision_needed{job="moment", instance="a"}', values: '0x4 1 0x4' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KvDecisionNeeded", job="bad"}', value: 1 }

  - name: a member is down, not a removed one
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="c"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="a", peer="c"}', values: '0x30' }
      - { series: 'kv_leader{job="bad", instance="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="b", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="b", peer="c"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="b", peer="c"}', values: '0x30' }
      - { series: 'kv_leader{job="removed", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="removed", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="removed", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="removed", instance="a", peer="b"}', values: '0x30' }
      - { series: 'kv_peers_active{job="removed", instance="a", peer="b"}', values: '0x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvMemberDown", job="bad"}', value: 1 }

  - name: a running member cannot be reached
    interval: 1m
    input_series:
      - { series: 'kv_leader{job="bad", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="a", peer="b"}', values: '0x30' }
      - { series: 'kv_leader{job="bad", instance="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="bad", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="b", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="bad", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_leader{job="good", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="good", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="good", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_leader{job="good", instance="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="good", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="b", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_active{job="good", instance="b", peer="a"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvPeerUnreachable", job="bad"}', value: 1 }

  - name: the leader changes often, not in a rolling update
    interval: 1m
    input_series:
      - { series: 'kv_leader_changes_total{job="bad"}', values: '0+1x30' }
      - { series: 'kv_leader_changes_total{job="update"}', values: '1x9 2 3 4x18' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvFrequentLeaderChanges", job="bad"}', value: 1 }

  - name: proposals fail
    interval: 1m
    input_series:
      - { series: 'kv_proposals_failed_total{job="bad"}', values: '0+360x30' }
      - { series: 'kv_proposals_failed_total{job="good"}', values: '0+240x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="KvFailedProposals", job="bad"}', value: 1 }

  - name: some calls fail, not by mistakes of clients
    interval: 1m
    input_series:
      - { series: 'kv_grpc_calls_handled_total{job="bad", status="OK"}', values: '0+960x30' }
      - { series: 'kv_grpc_calls_handled_total{job="bad", status="UNAVAILABLE"}', values: '0+40x30' }
      - { series: 'kv_grpc_calls_handled_total{job="good", status="OK"}', values: '0+992x30' }
      - { series: 'kv_grpc_calls_handled_total{job="good", status="UNAVAILABLE"}', values: '0+8x30' }
      - { series: 'kv_grpc_calls_handled_total{job="mistakes", status="OK"}', values: '0+500x30' }
      - { series: 'kv_grpc_calls_handled_total{job="mistakes", status="NOT_FOUND"}', values: '0+500x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSomeCallsFail", job="bad"}', value: 1 }

  - name: many calls fail
    interval: 1m
    input_series:
      - { series: 'kv_grpc_calls_handled_total{job="bad", status="OK"}', values: '0+940x30' }
      - { series: 'kv_grpc_calls_handled_total{job="bad", status="DEADLINE_EXCEEDED"}', values: '0+60x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSomeCallsFail", job="bad"}', value: 1 }
          - { labels: '{alertname="KvManyCallsFail", job="bad"}', value: 1 }

  - name: a member responds slowly
    interval: 1m
    input_series:
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="bad", le="0.1024"}', values: '0+970x30' }
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="bad", le="0.2048"}', values: '0+1000x30' }
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="good", le="0.1024"}', values: '0+992x30' }
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="good", le="0.2048"}', values: '0+1000x30' }
      - { series: 'kv_peers_roundtrips_seconds_bucket{job="good", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowPeer", job="bad"}', value: 1 }

  - name: requests are slow
    interval: 1m
    input_series:
      - { series: 'kv_requests_seconds_bucket{job="bad", le="0.128"}', values: '0+970x30' }
      - { series: 'kv_requests_seconds_bucket{job="bad", le="0.256"}', values: '0+1000x30' }
      - { series: 'kv_requests_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
      - { series: 'kv_requests_seconds_bucket{job="good", le="0.128"}', values: '0+992x30' }
      - { series: 'kv_requests_seconds_bucket{job="good", le="0.256"}', values: '0+1000x30' }
      - { series: 'kv_requests_seconds_bucket{job="good", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowRequests", job="bad"}', value: 1 }

  - name: applies are slow
    interval: 1m
    input_series:
      - { series: 'kv_applies_seconds_bucket{job="bad", le="0.0512"}', values: '0+970x30' }
      - { series: 'kv_applies_seconds_bucket{job="bad", le="0.2048"}', values: '0+1000x30' }
      - { series: 'kv_applies_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
      - { series: 'kv_applies_seconds_bucket{job="good", le="0.0512"}', values: '0+992x30' }
      - { series: 'kv_applies_seconds_bucket{job="good", le="0.2048"}', values: '0+1000x30' }
      - { series: 'kv_applies_seconds_bucket{job="good", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowApplies", job="bad"}', value: 1 }

  - name: syncs are slow
    interval: 1m
    input_series:
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="0.256"}', values: '0+970x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="1.024"}', values: '0+1000x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="good", le="0.256"}', values: '0+992x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="good", le="1.024"}', values: '0+1000x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="good", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowSyncs", job="bad"}', value: 1 }

  - name: commits are slow
    interval: 1m
    input_series:
      - { series: 'kv_store_commits_seconds_bucket{job="bad", le="0.128"}', values: '0+970x30' }
      - { series: 'kv_store_commits_seconds_bucket{job="bad", le="0.512"}', values: '0+1000x30' }
      - { series: 'kv_store_commits_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
      - { series: 'kv_store_commits_seconds_bucket{job="good", le="0.128"}', values: '0+992x30' }
      - { series: 'kv_store_commits_seconds_bucket{job="good", le="0.512"}', values: '0+1000x30' }
      - { series: 'kv_store_commits_seconds_bucket{job="good", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowCommits", job="bad"}', value: 1 }

  - name: syncs are very slow
    interval: 1m
    input_series:
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="0.256"}', values: '0+970x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="2.048"}', values: '0+1000x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="bad", le="+Inf"}', values: '0+1000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvSlowSyncs", job="bad"}', value: 1 }
          - { labels: '{alertname="KvVerySlowSyncs", job="bad"}', value: 1 }

  - name: a timer has no histogram
    interval: 1m
    input_series:
      - { series: 'kv_log_syncs_seconds_count{job="bad"}', values: '1x30' }
      - { series: 'kv_store_commits_seconds_count{job="bad"}', values: '1x30' }
      - { series: 'kv_log_syncs_seconds_count{job="good"}', values: '1x30' }
      - { series: 'kv_log_syncs_seconds_bucket{job="good", le="+Inf"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvHistogramsMissing", job="bad"}', value: 1 }

  - name: an alarm is active, not disarmed
    interval: 1m
    input_series:
      - { series: 'kv_alarms{job="bad", instance="a", type="NOSPACE"}', values: '1x30' }
      - { series: 'kv_alarms{job="bad", instance="b", type="NOSPACE"}', values: '1x30' }
      - { series: 'kv_alarms{job="disarmed", type="NOSPACE"}', values: '1x10 0x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvAlarm", job="bad"}', value: 1 }

  - name: live data takes half of the quota, not only its history, and not for a moment
    interval: 1m
    input_series:
      - { series: 'kv_store_live_ratio{job="bad"}', values: '0.5x30' }
      - { series: 'kvserver_store_live_ratio{job="command"}', values: '0.6x30' }
      - { series: 'kv_store_live_ratio{job="good"}', values: '0.49x30' }
      - { series: 'kv_store_size_bytes{job="good"}', values: '750x30' }
      - { series: 'kv_store_quota_bytes{job="good"}', values: '1000x30' }
      - { series: 'kv_store_live_ratio{job="burst"}', values: '0.1x15 0.6x5 0.1x10' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvQuotaHalfUsed", job="bad"}', value: 1 }
          - { labels: '{alertname="KvQuotaHalfUsed", job="command"}', value: 1 }

  - name: the quota is almost used
    interval: 1m
    input_series:
      - { series: 'kv_store_size_bytes{job="bad"}', values: '960x30' }
      - { series: 'kv_store_quota_bytes{job="bad"}', values: '1000x30' }
      - { series: 'kv_store_size_bytes{job="good"}', values: '940x30' }
      - { series: 'kv_store_quota_bytes{job="good"}', values: '1000x30' }
      - { series: 'kv_store_size_bytes{job="unlimited"}', values: '960x30' }
      - { series: 'kv_store_quota_bytes{job="unlimited"}', values: '-1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvQuotaAlmostUsed", job="bad"}', value: 1 }

  - name: the store grows fast
    interval: 1m
    input_series:
      - { series: 'kv_store_size_bytes{job="bad"}', values: '0+5x30' }
      - { series: 'kv_store_quota_bytes{job="bad"}', values: '1000x30' }
      - { series: 'kv_store_size_bytes{job="good"}', values: '0+3x30' }
      - { series: 'kv_store_quota_bytes{job="good"}', values: '1000x30' }
      - { series: 'kv_store_size_bytes{job="unlimited"}', values: '0+5x30' }
      - { series: 'kv_store_quota_bytes{job="unlimited"}', values: '-1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvFastGrowth", job="bad"}', value: 1 }

  - name: the store is fragmented, not a small one
    interval: 1m
    input_series:
      - { series: 'kv_store_size_used_bytes{job="bad"}', values: '200000000x30' }
      - { series: 'kv_store_size_bytes{job="bad"}', values: '500000000x30' }
      - { series: 'kv_store_size_used_bytes{job="good"}', values: '300000000x30' }
      - { series: 'kv_store_size_bytes{job="good"}', values: '500000000x30' }
      - { series: 'kv_store_size_used_bytes{job="small"}', values: '20000000x30' }
      - { series: 'kv_store_size_bytes{job="small"}', values: '500000000x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvFragmentedStore", job="bad"}', value: 1 }

  - name: few file descriptors are left, not in other applications
    interval: 1m
    input_series:
      - { series: 'process_files_open_files{job="bad"}', values: '85x30' }
      - { series: 'process_files_max_files{job="bad"}', values: '100x30' }
      - { series: 'kv_leader{job="bad"}', values: '1x30' }
      - { series: 'process_files_open_files{job="good"}', values: '75x30' }
      - { series: 'process_files_max_files{job="good"}', values: '100x30' }
      - { series: 'kv_leader{job="good"}', values: '1x30' }
      - { series: 'process_files_open_files{job="other"}', values: '85x30' }
      - { series: 'process_files_max_files{job="other"}', values: '100x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvFewFileDescriptors", job="bad"}', value: 1 }

  - name: changes are not archived, not during a short outage
    interval: 1m
    input_series:
      - { series: 'kv_backup_unarchived_seconds{job="bad", instance="a"}', values: '0+60x30' }
      - { series: 'kv_backup_unarchived_seconds{job="bad", instance="b"}', values: '0x30' }
      - { series: 'kv_backup_unarchived_seconds{job="good", instance="a"}', values: '15x30' }
      - { series: 'kv_backup_unarchived_seconds{job="short", instance="a"}', values: '0x17 60+60x3' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvBackupBehind", job="bad"}', value: 1 }

  - name: the last verification is old, not if only a follower thinks so
    interval: 1m
    input_series:
      - { series: 'kv_backup_verified_age_seconds{job="bad", instance="a"}', values: '44000+60x50' }
      - { series: 'kv_backup_verified_age_seconds{job="idle", instance="a"}', values: '18000+60x50' }
      - { series: 'kv_backup_verified_age_seconds{job="idle", instance="b"}', values: '80000+60x50' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="KvBackupUnverified", job="bad"}', value: 1 }

  - name: no backup was ever verified, not in a new cluster
    interval: 1m
    input_series:
      - { series: 'kv_backup_verified_age_seconds{job="bad", instance="a"}', values: '1800000000+60x50' }
      - { series: 'kv_backup_verified_age_seconds{job="new", instance="a"}', values: '_x30 1800000000+60x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="KvBackupUnverified", job="bad"}', value: 1 }

  - name: backups have a problem or keep failing, not after one failure
    interval: 1m
    input_series:
      - { series: 'kv_backup_problems{job="bad", instance="a"}', values: '1x40' }
      - { series: 'kv_backup_failures_total{job="bad", instance="b"}', values: '0+1x40' }
      - { series: 'kv_backup_problems{job="once", instance="a"}', values: '0x19 1 0x20' }
      - { series: 'kv_backup_failures_total{job="once", instance="a"}', values: '0x19 1x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="KvBackupFailing", job="bad"}', value: 2 }

  - name: instances share a database, one is not scraped, and a rollout moves the leader often
    interval: 1m
    input_series:
      - { series: 'kv_database_up{job="good", instance="a"}', values: '1x30' }
      - { series: 'kv_leader{job="good", instance="a"}', values: '1x30' }
      - { series: 'kv_member_id{job="good", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="a", peer="c"}', values: '1x30' }
      - { series: 'kv_database_up{job="good", instance="b"}', values: '1x30' }
      - { series: 'kv_leader{job="good", instance="b"}', values: '1x30' }
      - { series: 'kv_member_id{job="good", instance="b", member="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="b", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="b", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="good", instance="b", peer="c"}', values: '1x30' }
      - { series: 'kv_leader_changes_total{job="good", instance="a"}', values: '0x9 1+1x8 9x11' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: the database is away, and the list of instances is out of date, not during a failover
    interval: 1m
    input_series:
      - { series: 'kv_database_up{job="bad", instance="a"}', values: '0x30' }
      - { series: 'kv_leader{job="bad", instance="a"}', values: '0x30' }
      - { series: 'kv_member_id{job="bad", instance="a", member="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="a"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="b"}', values: '1x30' }
      - { series: 'kv_peers_known{job="bad", instance="a", peer="c"}', values: '1x30' }
      - { series: 'kvserver_database_up{job="command"}', values: '0x30' }
      - { series: 'kv_database_up{job="failover"}', values: '1x19 0 1x9' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvDatabaseUnavailable", job="bad"}', value: 1 }
          - { labels: '{alertname="KvDatabaseUnavailable", job="command"}', value: 1 }

  - name: statements keep failing, not in one outage
    interval: 1m
    input_series:
      - { series: 'kv_database_failures_total{job="bad"}', values: '0+1x30' }
      - { series: 'kvserver_database_failures_total{job="command"}', values: '0+1x30' }
      - { series: 'kv_database_failures_total{job="once"}', values: '0x16 2 4x12' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvDatabaseUnreliable", job="bad"}', value: 1 }
          - { labels: '{alertname="KvDatabaseUnreliable", job="command"}', value: 1 }

  - name: snapshots keep failing, not in one outage
    interval: 1m
    input_series:
      - { series: 'kv_database_snapshot_failures_total{job="bad"}', values: '0+1x30' }
      - { series: 'kvserver_database_snapshot_failures_total{job="command"}', values: '0+1x30' }
      - { series: 'kv_database_snapshot_failures_total{job="once"}', values: '0x16 2 4x12' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvDatabaseSnapshotsFail", job="bad"}', value: 1 }
          - { labels: '{alertname="KvDatabaseSnapshotsFail", job="command"}', value: 1 }

  - name: expired leases do not end, although the database works
    interval: 1m
    input_series:
      - { series: 'kv_database_lease_overdue_seconds{job="bad"}', values: '0+60x10' }
      - { series: 'kv_database_up{job="bad"}', values: '1x10' }
      - { series: 'kvserver_database_lease_overdue_seconds{job="command"}', values: '0+60x10' }
      - { series: 'kvserver_database_up{job="command"}', values: '1x10' }
      - { series: 'kv_database_lease_overdue_seconds{job="outage"}', values: '0+60x10' }
      - { series: 'kv_database_up{job="outage"}', values: '0x10' }
      - { series: 'kv_database_lease_overdue_seconds{job="slow"}', values: '5x10' }
      - { series: 'kv_database_up{job="slow"}', values: '1x10' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KvDatabaseLeasesOverdue", job="bad"}', value: 1 }
          - { labels: '{alertname="KvDatabaseLeasesOverdue", job="command"}', value: 1 }
          - { labels: '{alertname="KvDatabaseUnavailable", job="outage"}', value: 1 }

  - name: the database has lost writes, not long ago
    interval: 1m
    input_series:
      - { series: 'kv_database_losses_total{job="bad", instance="a"}', values: '0x60 1x20' }
      - { series: 'kv_database_losses_total{job="bad", instance="b"}', values: '0x60 1x20' }
      - { series: 'kvserver_database_losses_total{job="command"}', values: '0x60 1x20' }
      - { series: 'kv_database_losses_total{job="earlier"}', values: '0 1x80' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="KvDatabaseLostWrites", job="bad"}', value: 1 }
          - { labels: '{alertname="KvDatabaseLostWrites", job="command"}', value: 1 }

  - name: logins were evicted, not long ago
    interval: 1m
    input_series:
      - { series: 'kv_session_evicted_logins_total{job="bad"}', values: '0x20 1x10' }
      - { series: 'kv_session_evicted_logins_total{job="earlier"}', values: '0 1x30' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="KvLoginsEvicted", job="bad"}', value: 1 }

  - name: a budget has refused writes, not long ago
    interval: 1m
    input_series:
      - { series: 'kv_budget_refusals_total{job="bad", feature="rate-limits"}', values: '0x20 1x10' }
      - { series: 'kv_budget_refusals_total{job="bad", feature="sessions"}', values: '0x30' }
      - { series: 'kv_budget_refusals_total{job="earlier", feature="rate-limits"}', values: '0 1x30' }
    promql_expr_test:
      - expr: count by (alertname, job, feature) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="KvBudgetRefusals", job="bad", feature="rate-limits"}', value: 1 }

  - name: a job has not succeeded since an unfinished turn
    interval: 1m
    input_series:
      - { series: 'kv_job_last_unfinished_seconds{job="bad", name="a"}', values: '0x5 300x5' }
      - { series: 'kv_job_last_success_seconds{job="bad", name="a"}', values: '100x11' }
      - { series: 'kv_job_last_unfinished_seconds{job="bad", name="repeated"}', values: '0x5 300x5' }
      - { series: 'kv_job_last_success_seconds{job="bad", name="repeated"}', values: '100x7 400x3' }
      - { series: 'kv_job_last_unfinished_seconds{job="new", name="a"}', values: '0x11' }
      - { series: 'kv_job_last_success_seconds{job="new", name="a"}', values: '0x11' }
    promql_expr_test:
      - expr: count by (alertname, job, name) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="KvJobUnfinished", job="bad", name="a"}', value: 1 }

  - name: a job is overdue, or stays paused
    interval: 1m
    input_series:
      - { series: 'kv_job_overdue_seconds{job="bad", name="a"}', values: '0+60x70' }
      - { series: 'kv_job_overdue_seconds{job="late", name="a"}', values: '0x65 60+60x4' }
      - { series: 'kv_job_paused{job="bad", name="b"}', values: '1x70' }
      - { series: 'kv_job_paused{job="brief", name="b"}', values: '0x40 1x29' }
    promql_expr_test:
      - expr: count by (alertname, job, name) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="KvJobOverdue", job="bad", name="a"}', value: 1 }
          - { labels: '{alertname="KvJobPaused", job="bad", name="b"}', value: 1 }

  - name: a lock is held for a long time
    interval: 1m
    input_series:
      - { series: 'kv_lock_held_age_seconds{job="bad"}', values: '0+60x20' }
      - { series: 'kv_lock_held_age_seconds{job="busy"}', values: '30x20' }
      - { series: 'kv_lock_held_age_seconds{job="released"}', values: '0+60x17 0x3' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvLockHeldLong", job="bad"}', value: 1 }

  - name: a lock is refused
    interval: 1m
    input_series:
      - { series: 'kv_lock_refused_total{job="bad"}', values: '0x17 1x2' }
      - { series: 'kv_lock_refused_total{job="earlier"}', values: '0 3x19' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvLockRefused", job="bad"}', value: 1 }
