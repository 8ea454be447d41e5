# Severity page needs immediate attention; ticket can wait. The manager raises most alerts itself, with advice
# (GET /api/v1/alerts, ./pika doctor, the console). These rules also cover the manager being down.
groups:
  - name: pika
    rules:
      - alert: PikaNoManager
        expr: absent(pika_manager_leading == 1)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: No manager leads
          description: Nodes keep serving, but failover and configuration changes stop. Check the managers' logs.

      - alert: PikaManagerDown
        expr: up{job="pika-manager"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The manager at {{ $labels.instance }} does not answer"
          description: Restart it, so that a standby is available.

      - alert: PikaAlert
        expr: max without (instance) (pika_alerts{severity="error"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The manager reports {{ $value }} errors"
          description: ./pika doctor says which, and what to do.

      - alert: PikaWarning
        expr: max without (instance) (pika_alerts{severity="warning"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The manager has {{ $value }} warnings"
          description: ./pika doctor says which, and what to do.

      - alert: PikaSlotsWithoutLeader
        expr: max without (instance) (pika_slots_without_leader) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} slots have no leader"
          description: Their keys are not served. ./pika failover show says what their elections wait for.

      - alert: PikaNodeInTrouble
        expr: pika_troubles > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} reports a fault"
          description: Its /health and its log name the cause.

      - alert: PikaDiskFillsUp
        expr: pika_disk_free_bytes < 5e9 or predict_linear(pika_disk_free_bytes[6h], 24 * 3600) < 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day, or has less than 5 GB left"
          description: A full disk refuses writes.

      - alert: PikaWritesOnOneNode
        expr: pika_table_alone_seconds > 60
        labels: {severity: page}
        annotations:
          summary: "Writes to {{ $labels.table }} have been on one node only for {{ $value }} s"
          description: Losing that disk would lose them. Start the nodes that have the other replicas.

      - alert: PikaSlowCommands
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (rate(pika_command_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The p99 command latency is {{ $value }} s at {{ $labels.instance }}"
          description: The node's slow log shows which.

  - name: pika-serverless
    rules:
      - alert: PikaWalQuorumLost
        expr: max without (instance) (pika_serverless_wal_groups{state="unavailable"}) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} WAL groups have no quorum"
          description: Their tables cannot serve or wake. ./pika serverless names the missing servers.

      - alert: PikaWalDegraded
        expr: max without (instance) (pika_serverless_wal_groups{state="degraded"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} WAL groups lack a member"
          description: One more failure stops their tables. Start the server, or add a node with the wal role.

      - alert: PikaPoolEmpty
        expr: |
          sum without (state) (pika_serverless_compute_nodes{state="idle"}) == 0
            and sum without (state) (pika_serverless_tables) > 0 and pika_serverless_pool_target > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The compute pool has no idle node"
          description: Wakes and failovers wait or fail. Start compute nodes, or raise max-compute-nodes.

      - alert: PikaWakeFailing
        expr: max without (instance) (pika_serverless_wake_errors) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} tables cannot wake"
          description: ./pika doctor names the tables and the cause.

      - alert: PikaObjectStoreFailing
        expr: max without (instance) (pika_serverless_object_store_errors) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} storage servers cannot use the object store"
          description: Writes continue up to wal-table-limit. ./pika serverless shows the error.

      - alert: PikaStoreShortOfSpace
        expr: max without (instance) (pika_serverless_short_of_space_servers) > 0
        labels: {severity: ticket}
        annotations:
          summary: The disk of the object store is short of space, so history expires early
          description: Restore windows shrink, and writes are refused once no history is left to give up. Enlarge the disk.

      - alert: PikaUploadLag
        expr: max without (instance) (pika_serverless_upload_overdue_seconds) > 120
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Uploads are {{ $value }} s behind"
          description: The WAL grows until they catch up. Check the storage servers and the object store.
