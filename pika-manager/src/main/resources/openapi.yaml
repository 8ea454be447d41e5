openapi: 3.0.3
info:
  title: Pika manager
  version: v1
  description: |
    Manages one cluster. A route needs a bearer token or session with at least its `x-role`: viewer, operator or admin, in rising order.
    Most changes to tables and nodes return 202 with a job, or 200 if the job ends within `wait` seconds. An `Idempotency-Key` makes
    them safe to retry. Errors are `{"code", "message", "hint"}`. Refer to a table by name or id.
    A tenant's tables, tokens and accounts are named `tenant/name`, with `%2F` in paths. Its tokens and accounts see only what it owns.
security: [{token: []}, {session: []}]
paths:
  /api/v1/cluster:
    get: {summary: Get cluster status, x-role: viewer, responses: {"200": {description: "Counts, versions, standalone, and the live nodes' memoryUsedBytes, diskUsedBytes and diskFreeBytes"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/version:
    get: {summary: Get the manager's version, x-role: viewer, responses: {"200": {description: The version}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/upgrade:
    get:
      summary: Get the feature levels of the cluster and its nodes
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Upgrade"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/upgrade/finalize:
    post:
      summary: Raise the feature level to the highest that this manager supports
      description: Idempotent. Refused while a node does not support the level. Cannot be undone.
      x-role: admin
      responses: {"200": {$ref: "#/components/responses/Upgrade"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/wal-groups/{group}/recovery:
    parameters: [{name: group, in: path, required: true, schema: {type: integer}}]
    get:
      summary: Preview the recovery of a WAL group from its last member
      description: Changes nothing. Writes acknowledged after missingAfter may be missing from the listed tables.
      x-role: admin
      responses: {"200": {description: "{group, canRecover, reason, hint, members: [{node, log}], survivor, missingAfter, tables}"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Continue a WAL group from its last member
      description: Suspends the group's tables. Refused while the group has a quorum, or another member may still have its log. Cannot be undone.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {description: "The fields of the preview, and done: true"}, "202": {description: "The same with done: false; the survivor does not lead yet"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/revisions:
    get:
      summary: Get the compute revisions, their rules and the rollout progress
      x-role: viewer
      responses: {"200": {description: "{region, tables, pending, error, revisions: [{name, image, idleNodes, activeNodes, tables, wantedTables}], rules: [{revision, percent, region, tenantPrefix}]}"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Add a revision
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [name], properties: {name: {type: string}, image: {type: string}}}}}}
      responses: {"200": {description: "The revisions and rules"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/revisions/{revision}:
    parameters: [{name: revision, in: path, required: true, schema: {type: string}}]
    delete:
      summary: Remove an unused revision
      x-role: admin
      responses: {"200": {description: "The revisions and rules"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/revisions/{revision}/rollout:
    parameters: [{name: revision, in: path, required: true, schema: {type: string}}]
    post:
      summary: Assign a percentage of the tenants to a revision
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [percent], properties: {percent: {type: integer, minimum: 0, maximum: 100}, region: {type: string}, tenantPrefix: {type: string}}}}}}
      responses: {"200": {description: "The revisions and rules"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/revisions/{revision}/rollback:
    parameters: [{name: revision, in: path, required: true, schema: {type: string}}]
    post:
      summary: Remove all rules of a revision
      x-role: admin
      responses: {"200": {description: "The revisions and rules"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/regions:
    get:
      summary: Get the regions and the tenant-to-region map
      x-role: viewer
      responses: {"200": {description: "{local, regions: [{name, gateways, tls}], homes: [{tenant, region}]}"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Set the region name of this cluster
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [local], properties: {local: {type: string}}}}}}
      responses: {"200": {description: "The regions and the map"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/regions/{region}:
    parameters: [{name: region, in: path, required: true, schema: {type: string}}]
    put:
      summary: Add another region or replace its gateways
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [gateways], properties: {gateways: {type: array, items: {type: string}}, tls: {type: boolean}}}}}}
      responses: {"200": {description: "The regions and the map"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove an unused region
      x-role: admin
      responses: {"200": {description: "The regions and the map"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/region-homes/{pattern}:
    parameters: [{name: pattern, in: path, required: true, schema: {type: string}}]
    put:
      summary: Set the home region of a tenant or tenant prefix
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [region], properties: {region: {type: string}}}}}}
      responses: {"200": {description: "The regions and the map"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove an entry from the tenant-to-region map
      x-role: admin
      responses: {"200": {description: "The regions and the map"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/webhooks:
    get:
      summary: List the webhooks for alerts
      description: A URL can be a credential, so only its origin is shown. `deliveredAt` and `error` are those of the current leader.
      x-role: viewer
      responses: {"200": {description: "{webhooks: [{name, origin, format, tenant, deliveredAt, error}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/webhooks/{webhook}:
    parameters: [{name: webhook, in: path, required: true, schema: {type: string}}]
    put:
      summary: Add or replace a webhook
      description: With `tenant`, it gets only that tenant's alerts. Only the reply for a new webhook has the `secret` that signs its deliveries.
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [url], properties: {url: {type: string}, format: {type: string, enum: [alertmanager, slack]}, tenant: {type: string}}}}}}
      responses: {"200": {description: "{name, origin, format, tenant, secret}"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove a webhook
      x-role: admin
      responses: {"200": {description: The remaining webhooks}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/webhooks/{webhook}/test:
    parameters: [{name: webhook, in: path, required: true, schema: {type: string}}]
    post:
      summary: Send a test alert, and wait for the receiver's reply
      x-role: admin
      responses: {"200": {description: The webhook}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/encryption:
    get:
      summary: Get the status of encryption at rest
      x-role: viewer
      responses: {"200": {description: "{enabled, masterKey, keyrings, pending, error}; masterKey is a fingerprint"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/encryption/rotate:
    post:
      summary: Reread master-key-file and rewrap all tenant keys with its first key
      description: Idempotent. Refused unless the file still has every master key in use.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {description: "The status, with no keyring pending"}, "202": {description: "The status; rewrapping continues"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tenants/{tenant}/keys:
    parameters: [{name: tenant, in: path, required: true, schema: {type: string}}]
    get:
      summary: List a tenant's encryption keys
      x-role: viewer
      responses: {"200": {description: "{tenant, keys: [{id, createdAt, current}]}"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Add a key that encrypts the tenant's new data
      x-role: admin
      responses: {"200": {description: "The tenant's keys"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/serverless:
    get:
      summary: Get the status of the compute pool, WAL groups, storage servers and gateways
      x-role: viewer
      responses:
        "200": {description: The status as of the last heartbeats, content: {application/json: {schema: {$ref: "#/components/schemas/ServerlessStatus"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/object-store/accept:
    post:
      summary: Use the object store that the nodes have now, although it lacks the cluster's marker
      description: Uploaded data and backups that it does not hold are lost. Changes nothing if a node finds the marker.
      x-role: admin
      responses: {"200": {description: "{storeId, changed}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby:
    get:
      summary: Get this cluster's role in a pair of regions, and the standby's lag
      description: "`role` is none, primary, fenced, standby or promoted. Every write that was acknowledged before `completeUntil` is there. It is absent while a table is unreadable."
      x-role: viewer
      responses: {"200": {description: "{role, clusterId, source, readOnly, checkpointAt, completeUntil, lagMs, lossless, tables, tablesBehind, behind: [{table, completeUntil, reason}], tablesUnreadable, unreadable: [{table, reason}], error}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby/enable:
    post:
      summary: Write checkpoints for a standby region, and end a fence
      x-role: admin
      responses: {"200": {description: As for GET /api/v1/standby}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby/fence:
    post:
      summary: Refuse writes to serverless tables, and upload everything
      description: Waits up to 10 s. `lossless` says whether all writers have ended and their writes are uploaded.
      x-role: admin
      responses: {"200": {description: As for GET /api/v1/standby}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby/disable:
    post:
      summary: End the role of a primary or a promoted standby
      x-role: admin
      responses: {"200": {description: As for GET /api/v1/standby}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby/follow:
    post:
      summary: Make an empty cluster the standby of another
      x-role: admin
      requestBody: {content: {application/json: {schema: {type: object, required: [source], properties: {source: {type: string, description: "The primary's cluster id"}}}}}}
      responses: {"200": {description: As for GET /api/v1/standby}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/standby/promote:
    post:
      summary: Stop following the primary, and accept writes
      description: First copies what has arrived, and checks every table. Answers with the status at that moment.
      x-role: admin
      requestBody: {content: {application/json: {schema: {type: object, properties: {acceptLoss: {type: boolean, default: false}}}}}}
      responses: {"200": {description: As for GET /api/v1/standby}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/raft/groups:
    get:
      summary: List the groups of raft tables
      x-role: viewer
      responses:
        "200":
          description: The groups as of the last heartbeats
          content: {application/json: {schema: {type: object, properties: {groups: {type: array, items: {$ref: "#/components/schemas/RaftGroup"}}}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/events:
    get:
      summary: Stream cluster changes as server-sent events
      description: |
        Sends a snapshot with the first 1,000 tables by name, then each changed resource at most twice a second.
        `event` is `cluster`, `node`, `job`, `table`, `alert` or `occurrence`, and `data` is the resource's JSON.
        `node-gone` has the `id` of a removed node; other removals have no event. `ping` is sent every 10 seconds.
        The stream ends after a few minutes. Reconnect with `Last-Event-ID` to miss no `occurrence` event.
      x-role: viewer
      responses: {"200": {description: The stream, content: {text/event-stream: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/history:
    get:
      summary: Get metric history
      description: The resolution is 10 s for an hour, 1 minute for a day and 15 minutes for two weeks. Covers the first 100 nodes and the 100 busiest tables.
      x-role: viewer
      parameters:
        - {name: series, in: query, description: "Comma-separated: operations, p50, p99, memory, disk, connections, keys; for a serverless table also capacity, load, readers, writers. Default: all", schema: {type: string}}
        - {name: node, in: query, description: Node id. Omit node and table for the whole cluster, schema: {type: integer}}
        - {name: table, in: query, description: Name or id, schema: {type: string}}
        - {name: from, in: query, description: "ISO 8601 time or Unix seconds. Default: one hour before `to`", schema: {type: string}}
        - {name: to, in: query, schema: {type: string}}
        - {name: points, in: query, description: Approximate number of points per series, schema: {type: integer, minimum: 1, maximum: 2000, default: 400}}
      responses: {"200": {description: "{stepSeconds, from, series: {operations: [number or null], ...}}; null marks a missing sample"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/usage:
    get:
      summary: Get hourly usage
      x-role: viewer
      parameters:
        - {name: tenant, in: query, description: "Default: all tenants that the caller may see", schema: {type: string}}
        - {name: table, in: query, description: Implies `by=table`, schema: {type: string}}
        - {name: by, in: query, schema: {type: string, enum: [tenant, table], default: tenant}}
        - {name: from, in: query, description: "ISO 8601 time or UTC date. Default: 24 hours before `to`", schema: {type: string}}
        - {name: to, in: query, description: "Exclusive. Default: the end of the current hour", schema: {type: string}}
      responses: {"200": {description: "{from, to, items: [{hour, tenant, table, requestUnits, computeSeconds, capacityUnitSeconds, storedByteHours, egressBytes, cost, storeWrites, storeReads, storeCost}], total}; oldest first, at most 200,000 items"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/usage.csv:
    get:
      summary: Export hourly usage as CSV
      x-role: viewer
      parameters:
        - {name: tenant, in: query, description: "Default: all tenants that the caller may see", schema: {type: string}}
        - {name: table, in: query, description: Implies `by=table`, schema: {type: string}}
        - {name: by, in: query, schema: {type: string, enum: [tenant, table], default: tenant}}
        - {name: from, in: query, description: "ISO 8601 time or UTC date. Default: 24 hours before `to`", schema: {type: string}}
        - {name: to, in: query, description: "Exclusive. Default: the end of the current hour", schema: {type: string}}
        - {name: storeRequests, in: query, description: "Adds the columns store_writes, store_reads and store_cost", schema: {type: boolean, default: false}}
      responses: {"200": {description: "text/csv with a header row"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/usage/month:
    get:
      summary: Get the usage of the current month against its limits
      x-role: viewer
      parameters: [{name: tenant, in: query, description: "Default: the tenant of the caller", schema: {type: string}}]
      responses: {"200": {description: "{tenant, month, total, storedBytes, historyBytes, allowancePercent, spendPercent, throttled, baselineRequestUnitsPerSecond, alerts}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/occurrences:
    get:
      summary: List the last 10,000 cluster events, newest first
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, description: The `next` value of the previous page, schema: {type: integer}}
      responses: {"200": {description: "{occurrences: [{id, at, kind, severity, text, node, table, job}], next}; the last page has no `next`"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/alerts:
    get:
      summary: List active alerts, most severe first
      x-role: viewer
      responses: {"200": {description: "{alerts: [{code, severity, text, hint, since, node, table}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes:
    get: {summary: List nodes, x-role: viewer, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{nodes: [Node], next}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/nodes/{node}:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: Get a node
      x-role: viewer
      responses:
        "200": {description: The node, content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Remove a node permanently
      description: Refused while the node is alive. If it leads slots, `force` is required, and slots with no surviving replica restart empty.
      x-role: admin
      parameters:
        - {name: force, in: query, schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/wait"}
        - {$ref: "#/components/parameters/key"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/slow-log:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: List a node's commands that exceeded slowlog-log-slower-than, newest first
      x-role: operator
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{entries: [{id, at, micros, table, command, arguments, client}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/hot-keys:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: List a node's hot keys
      description: Rates are estimated from one command in 64. Keys below 10 requests per second are omitted. Key names need the operator role.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{table, slot, node, key, operationsPerSecond, readsPerSecond, writesPerSecond}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables:
    get:
      summary: List tables by name, or dropping tables by id
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: after, in: query, description: The `next` value of the previous page, schema: {type: string}}
        - {name: prefix, in: query, description: Name prefix, schema: {type: string}}
        - {name: state, in: query, schema: {type: string, enum: [creating, ready, dropping]}}
        - {name: tenant, in: query, description: Only this tenant's tables, schema: {type: string}}
        - {name: order, in: query, description: "busiest sorts by throughput, combines only with limit, and returns one page", schema: {type: string, enum: [name, busiest], default: name}}
      responses: {"200": {description: "{tables: [Table], next}; the last page has no `next`"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Create a table
      description: If an identical table exists, returns the job that created it.
      x-role: operator
      parameters:
        - {name: dry-run, in: query, description: "Return the placement without creating the table: {table, slots, ranges, nodes: [{node, slotsBefore, slotsAfter, replicasChange}], notes}", schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/wait"}
        - {$ref: "#/components/parameters/key"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                name: {type: string, pattern: "^[A-Za-z_][A-Za-z0-9_.-]{0,62}$"}
                slots: {type: integer, minimum: 1, maximum: 16384, description: "A power of two. Default: 64. For a serverless table at most 1024, default 1"}
                serverless: {type: boolean, default: false, description: "Create a serverless table, initially suspended. Needs feature level 2; cannot be combined with replicas or acks"}
                retention: {$ref: "#/components/schemas/Retention"}
                suspendAfter: {$ref: "#/components/schemas/SuspendAfter"}
                password: {type: string, minLength: 1, maxLength: 512, description: "Without a password, only loopback clients can use the table"}
                log: {type: string, enum: [binlog, raft], default: binlog, description: "raft takes 3 (its default) or 5 replicas and acks majority, and excludes serverless and partition range"}
                partition: {type: string, enum: [hash, range], default: hash, description: "range excludes slots, serverless and crossSlot serve"}
                splitAt: {type: array, items: {type: string}, description: 'The keys at which ranges start; \xNN stands for a byte'}
                crossSlot: {type: string, enum: [atomic, refuse, serve], default: atomic, description: "Policy for commands whose keys span slots. At feature level 1 the default is refuse."}
                replicas: {type: integer, minimum: 1, maximum: 7, default: 1, description: "Replicas per slot, including the leader"}
                acks: {type: string, pattern: "^([0-9]|majority)$", default: "0", description: "Followers that must acknowledge a write: a number, or majority"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get a table and its slot placement
      x-role: viewer
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Drop a table with its data
      description: The name can be reused at once. The job ends when the data is deleted.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/slots:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List slot ranges with their leader, epoch and replicas
      x-role: viewer
      parameters: [{name: slot, in: query, description: Return only the range that contains this slot, schema: {type: integer}}]
      responses: {"200": {description: "{table, tableId, slots, ranges: [SlotRange]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/hot-keys:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List a table's hot keys
      description: Merges the samples of the table's leaders. silentNodes lists those that did not answer.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{table, slot, node, key, operationsPerSecond, readsPerSecond, writesPerSecond}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/big-keys:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List a table's keys with at least 64 KB or 1,000 elements
      description: Collection sizes are estimates. Key names need the operator role. silentNodes lists nodes that did not answer.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{slot, node, key, type, elements, bytes}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/slow-log:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List a table's slow commands on all gateways and data nodes, newest first
      description: For a tenant, `complete` replaces silentNodes.
      x-role: operator
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{entries: [{at, micros, command, arguments, client}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/connection:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get the addresses at which applications reach a table
      description: Also takes a tenant's name, and its databases 0 to 15 before they are created.
      x-role: viewer
      responses: {"200": {description: "{host, port, tls, url, httpUrl, tokenScope}; url has PASSWORD as a placeholder. tokenScope is table, or databases if a token reaches all of the tenant's databases 0 to 15"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/access-tokens:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Create an ACL user with a generated password, for Redis clients and the HTTP API
      description: Only this response has the password and the token. Deleting the user revokes them. A tenant's db0 to db15 are created if needed.
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [name], properties: {name: {type: string}, readOnly: {type: boolean, default: false}}}}}}
      responses: {"201": {description: "{name, readOnly, user, password, token, url, host, port, tls, httpUrl, tokenScope}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/query:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Run Redis commands that only read
      description: Wakes a suspended table. The body and the results may each have 2 MB.
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Commands"}}}}
      responses: {"200": {description: "{results: [{result} or {error}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/commands:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Run Redis commands, and record their names in the audit log
      description: Wakes a suspended table. The body and the results may each have 2 MB.
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Commands"}}}}
      responses: {"200": {description: "{results: [{result} or {error}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/rename:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Rename a table
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [name], properties: {name: {type: string}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/password:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set a table's password
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [password], properties: {password: {type: string, minLength: 1, maxLength: 512}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove a table's password, leaving it open to loopback clients
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/cross-slot:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set the policy for commands, transactions and scripts whose keys span slots
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [crossSlot], properties: {crossSlot: {type: string, enum: [atomic, refuse, serve]}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/eviction:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set which keys a table evicts at its storage quota
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [eviction], properties: {eviction: {$ref: "#/components/schemas/Eviction"}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/replication:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Change a table's replicas and acks online
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {replicas: {type: integer, minimum: 1, maximum: 7, description: "Replicas per slot, including the leader; unchanged if omitted"}, acks: {type: string, pattern: "^([0-9]|majority)$", description: "Followers that must acknowledge a write; unchanged if omitted"}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/suspend:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Suspend a serverless table and release its compute node
      description: |
        Done when the current activation has ended, even if a client has woken the table again. Does nothing to a suspended table.
        After a 202, read the table until `serverless.state` is `suspended` or `serverless.epoch` has grown.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Activation"}, "202": {$ref: "#/components/responses/Activation"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/wake:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Wake a serverless table
      description: |
        Done when the table is active. Idempotent; repeat it after a 202. The response is 503 with the cause if no compute node can be
        expected, or if the table has a wake error at the end of the wait (`wake_failed`).
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Activation"}, "202": {$ref: "#/components/responses/Activation"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/relocate:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Move an active serverless table to another compute node
      description: After a 202 the move continues. Poll the table until `serverless.relocating` is false; a repeated request may move it again.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {type: integer, default: 0, description: "The writer or reader to replace; 0: every writer"}
                to: {type: integer, default: 0, description: "The preferred successor; 0: any"}
      responses: {"200": {$ref: "#/components/responses/Activation"}, "202": {$ref: "#/components/responses/Activation"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/compute:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set the compute class of a serverless table of the default tenant
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [compute], properties: {compute: {$ref: "#/components/schemas/ComputeClass"}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/read-consistency:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set the consistency of reads from a serverless table's readers
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [readConsistency], properties: {readConsistency: {type: string, enum: [strong, session, eventual]}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/suspend-after:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set the idle time before a serverless table is suspended
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [suspendAfter], properties: {suspendAfter: {$ref: "#/components/schemas/SuspendAfter"}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/retention:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set how long a serverless table keeps its history
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [retention], properties: {retention: {$ref: "#/components/schemas/Retention"}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/scaling:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get a serverless table's scaling bounds, size and load
      x-role: viewer
      responses:
        "200": {description: The bounds and the size, content: {application/json: {schema: {$ref: "#/components/schemas/Scaling"}}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      summary: Set the bounds within which a serverless table scales
      description: Omitted fields stay unchanged. Equal bounds fix the size.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {min: {$ref: "#/components/schemas/ComputeSize"}, max: {$ref: "#/components/schemas/ComputeSize"}}}}}}
      responses:
        "200": {description: The bounds and the size, content: {application/json: {schema: {$ref: "#/components/schemas/Scaling"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/test-branches:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Create a branch for one test, with a generated name and password
      description: Answers when clients can use the branch. It is dropped after `ttl`. Only this response has the password and the token.
      x-role: operator
      requestBody: {required: false, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {ttl: {type: string, default: 10m}}}}}}
      responses: {"201": {description: "{name, expiresAt, user, password, token, url, host, port, tls, httpUrl}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/branches:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get the branch tree that contains a table
      x-role: viewer
      responses:
        "200": {description: Parents come first, content: {application/json: {schema: {type: object, properties: {tables: {type: array, items: {$ref: "#/components/schemas/Branch"}}}}}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      summary: Branch a serverless table, without copying data
      description: The branch gets the source's current settings, users and functions. A time outside the retention window returns 409 `outside_window`.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                name: {type: string}
                at: {type: string, default: now, description: "ISO 8601 (UTC without an offset), a Unix time, or an age such as 10m"}
                password: {type: string, minLength: 1, maxLength: 512, description: "Default: the source's"}
                ttl: {$ref: "#/components/schemas/BranchTtl"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/restore:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Restore a serverless table in place
      description: Give at, from or both. The name, number, logins and connections stay, and the replaced state is kept as a branch.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                at: {type: string, default: now, description: "ISO 8601 (UTC without an offset), a Unix time, or an age such as 10m"}
                from: {type: string, description: "Another serverless table of the tenant. Default: the table itself"}
                keepAs: {$ref: "#/components/schemas/KeepAs"}
                discard: {$ref: "#/components/schemas/Discard"}
                ttl: {$ref: "#/components/schemas/BranchTtl"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/reset:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Reset a branch to its parent's data
      description: A restore in place from the parent. A table without a parent returns 409 `no_parent`.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                at: {type: string, default: now, description: "ISO 8601 (UTC without an offset), a Unix time, or an age such as 10m"}
                keepAs: {$ref: "#/components/schemas/KeepAs"}
                discard: {$ref: "#/components/schemas/Discard"}
                ttl: {$ref: "#/components/schemas/BranchTtl"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/reshard:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Change the slot count of a serverless table
      description: >-
        Copies the table, verifies the copy and switches to it. The job's result has `slots`, `keys`, `verified` and `pauseMs`.
        Without `keepAs` or `ttl`, the replaced state is kept for the table's retention, and at least 10 minutes.
        With `dry-run`, the reply is `{table, slots, newSlots, keptFor, notices: [{code, text}]}` instead of a job.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [slots]
              properties:
                slots: {type: integer, minimum: 1, maximum: 1024, description: A power of two}
                verify: {type: boolean, default: true}
                keepAs: {$ref: "#/components/schemas/KeepAs"}
                discard: {$ref: "#/components/schemas/Discard"}
                ttl: {$ref: "#/components/schemas/BranchTtl"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/ttl:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set when a branch is dropped
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [ttl], properties: {ttl: {$ref: "#/components/schemas/BranchTtl"}}}}}}
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/timeline:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get the times at which a serverless table can be branched
      x-role: viewer
      responses:
        "200": {description: The timeline, content: {application/json: {schema: {$ref: "#/components/schemas/Timeline"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/recovery:
    get:
      summary: List the tables that other clusters have left in the object store
      x-role: admin
      responses: {"200": {$ref: "#/components/responses/Recovery"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Recover tables from the object store
      description: Starts one job per table. Idempotent. Check each table's `status`, and that of its job.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/wait"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                tables: {type: array, items: {type: string}, description: "Names or prefixes. Default: every recoverable table"}
                as: {type: string, description: A new name; needs exactly one table}
      responses: {"200": {$ref: "#/components/responses/Recovery"}, "202": {$ref: "#/components/responses/Recovery"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete a lost cluster's table from the object store
      description: Objects that a recovered table shares stay. The cluster that wrote the table must not be running.
      x-role: admin
      parameters:
        - {name: prefix, in: query, required: true, schema: {type: string}}
        - {name: force, in: query, description: Needed unless a readable table was recovered from it with all its writes, schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/wait"}
        - {$ref: "#/components/parameters/key"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/recovery/metadata:
    post:
      summary: Copy tenants, tokens, accounts and backup policies from a lost cluster's metadata backup
      description: Recover its tables first. Nothing that this cluster has is replaced.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [cluster]
              properties:
                cluster: {type: string, description: The id of the lost cluster}
      responses: {"200": {description: "{cluster, backupAt, tenants, tokens, accounts, problems}; problems names what is missing"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/accept-loss:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Allow elections that may lose acknowledged writes, for five minutes
      x-role: admin
      responses: {"200": {description: "{seconds}: duration of the override"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/verification:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get the progress of replica verification
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Verification"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Verify a table's replicas against their leaders
      description: Runs online at repl-compare-rate. Out-of-sync replicas are retried for an hour.
      x-role: operator
      responses: {"200": {$ref: "#/components/responses/Verification"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/failover:
    get:
      summary: List replicated slots without a leader, and the reasons
      x-role: viewer
      responses: {"200": {description: "{brake, waiting: [{table, tableId, from, to, why}], alarms}; brake is empty unless failover is paused"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/failover/release:
    post:
      summary: Allow failover while most nodes are silent, for five minutes
      x-role: operator
      responses: {"200": {description: "{seconds}: duration of the override"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/users:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List a table's ACL users
      x-role: viewer
      parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}]
      responses: {"200": {description: "{users: [User], next}; excludes the default user"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/users/{user}:
    parameters: [{$ref: "#/components/parameters/table"}, {name: user, in: path, required: true, schema: {type: string, maxLength: 128}}]
    get:
      summary: Get an ACL user
      x-role: viewer
      responses: {"200": {description: "{name, enabled, anyPassword, passwords: count, rules}"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Create an ACL user or replace its rules
      description: Existing passwords are kept unless a new one is given.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}, {$ref: "#/components/parameters/noneMatch"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rules]
              properties:
                rules: {type: array, items: {type: string}, description: "ACL SETUSER rules for commands, keys and channels, such as ~app:*, +@read, (~tmp:* +@all)"}
                enabled: {type: boolean, default: true, description: Whether it can log in}
                password: {type: string, minLength: 1, maxLength: 512, description: Replaces all existing passwords}
                anyPassword: {type: boolean, default: false, description: Accept any password (nopass)}
      responses: {"200": {description: The user}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete an ACL user and close its connections
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "{deleted}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/ranges:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: List a range table's ranges in key order, with their size and load
      x-role: viewer
      responses:
        "200": {description: The ranges, content: {application/json: {schema: {type: object, properties: {table: {type: string}, ranges: {type: array, items: {$ref: "#/components/schemas/KeyRange"}}}}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/tables/{table}/ranges/split:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Split a range at a key
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [at], properties: {at: {type: string, description: 'The boundary; \xNN stands for a byte'}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/ranges/merge:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Merge the two ranges that meet at a key
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [at], properties: {at: {type: string, description: 'The boundary; \xNN stands for a byte'}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/balancing:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Change a classic table's automatic balancing; omitted fields stay unchanged
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Balancing"}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/double:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Double a table's slots online
      description: Each slot splits into two on the same nodes.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "The job; with dry-run {table, slots, slotsAfter, keys, bytes}"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/block:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Block client access to a table, keeping its data
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/unblock:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Unblock a table
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs:
    get:
      summary: List running jobs and the last 1,000 finished ones, newest first
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: before, in: query, description: The `next` value of the previous page, schema: {type: integer}}
        - {name: status, in: query, schema: {type: string, enum: [running, done, failed]}}
        - {name: table, in: query, description: Name or id, schema: {type: string}}
      responses: {"200": {description: "{jobs: [Job], next}; the last page has no `next`"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    get:
      summary: Get a job, optionally waiting for it to finish
      x-role: viewer
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/moves:
    post:
      summary: Move slots to another node online
      description: If the target already has a replica, only leadership moves.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [table, to]
              properties:
                table: {type: string}
                slots: {type: string, description: "Comma-separated ranges, such as 0-21,40. Default: all"}
                from: {type: integer, description: "Source node. Default: each slot's leader"}
                to: {type: integer, description: Target node}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/rebalance:
    post:
      summary: Rebalance slots across nodes, moving as little data as possible
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {tables: {type: array, items: {type: string}, description: "Tables to rebalance. Default: all"}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/drain:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Move all slots off a node and exclude it from placement
      description: A compute node hands its tables over within ten minutes, and is then removed.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/replace:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Move a node's slots to a replacement and remove the node
      description: The old process exits. If the replacement already holds a slot, a third node takes that replica.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [by]
              properties:
                by: {type: integer, description: Replacement node}
                fewerZones: {type: boolean, default: false, description: Proceed even if a slot would span fewer zones}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/restart:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Transfer a node's leaderships and restart it
      description: |
        One node restarts at a time. It exits with code 7 for its supervisor to restart it, and the job ends when it has caught up.
        A dry run lists the slots that would be unavailable in `waiting`.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {acceptPause: {type: boolean, default: false, description: Proceed even if some slots are unavailable during the restart}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/manager/restart:
    post:
      summary: Restart the leading manager
      description: It exits with code 7 for its supervisor to restart it. A standby takes over if there is one.
      x-role: admin
      responses: {"202": {description: "{manager}, the address of the exiting manager"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/undrain:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Cancel a drain and allow slots on the node again
      x-role: operator
      responses: {"200": {description: The node, content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/pause:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Pause a move job after the moves in progress
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/resume:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Resume a paused job
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/priority:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Choose whether a move, split, backup or restore yields to clients
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [priority], properties: {priority: {type: string, enum: [clients, speed]}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/cancel:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Cancel a move job and roll back its unfinished moves
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/backups:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Back up a table
      description: The job's `result.backup` is the id. Without an object store, backup routes return 409 `no_object_store`.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/backup-policy:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Get a table's backup policy and status
      x-role: viewer
      responses:
        "200": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/BackupPolicy"}}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      summary: Set a table's backup schedule, retention and archiving
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BackupPolicy"}}}}
      responses:
        "200": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/BackupPolicy"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Stop a table's backup schedule and archiving
      x-role: operator
      responses:
        "200": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/BackupPolicy"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/backups:
    get:
      summary: List the backups in the object store
      x-role: viewer
      parameters: [{name: table, in: query, description: Table name, schema: {type: string}}, {$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}]
      responses:
        "200": {description: Newest first, content: {application/json: {schema: {type: object, properties: {backups: {type: array, items: {$ref: "#/components/schemas/Backup"}}, problems: {type: array, description: Unreadable catalog entries, items: {type: string}}, next: {type: string}}}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/backups/{backup}:
    parameters: [{$ref: "#/components/parameters/backup"}]
    get:
      summary: Get a backup
      x-role: viewer
      responses:
        "200": {description: The backup, content: {application/json: {schema: {$ref: "#/components/schemas/Backup"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Delete a backup and its archive
      description: Takes an id only. Returns 409 `backup_in_use` while a job uses the backup.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/backups/{backup}/verify:
    parameters: [{$ref: "#/components/parameters/backup"}]
    post:
      summary: Check every object of a backup
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/backups/{backup}/restore:
    parameters: [{$ref: "#/components/parameters/backup"}]
    post:
      summary: Create a table from a backup, or restore one in place
      description: Give name or replace. Omitted fields are as in the backup. A time that no archive covers returns 409 `outside_window`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string}
                replace: {type: string, description: "The serverless table to restore in place; only at, keepAs, ttl and discard go with it"}
                keepAs: {$ref: "#/components/schemas/KeepAs"}
                discard: {$ref: "#/components/schemas/Discard"}
                ttl: {$ref: "#/components/schemas/BranchTtl"}
                at: {type: string, description: "ISO 8601, an age such as 10m, or now"}
                serverless: {type: boolean}
                log: {type: string, enum: [binlog, raft]}
                replicas: {type: integer, minimum: 1, maximum: 7}
                acks: {type: string, pattern: "^([0-9]|majority)$"}
                password: {type: string, minLength: 1, maxLength: 512}
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tenants:
    get:
      summary: List tenants by name, without the default tenant
      x-role: viewer
      parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}, {name: prefix, in: query, schema: {type: string}}]
      responses: {"200": {description: "{tenants: [Tenant], next}"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Create a tenant
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [name], properties: {name: {type: string, description: A lowercase DNS label}, password: {type: string}, generatePassword: {type: boolean, default: false, description: Instead of password; the reply has it as generatedPassword}, limits: {$ref: "#/components/schemas/TenantLimits"}, allowList: {$ref: "#/components/schemas/AllowList"}, compute: {$ref: "#/components/schemas/ComputeClass"}, databases: {$ref: "#/components/schemas/Databases"}}}}}}
      responses: {"201": {$ref: "#/components/responses/Tenant"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tenants/{tenant}:
    parameters: [{$ref: "#/components/parameters/tenant"}]
    get:
      summary: Get a tenant
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Tenant"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Change a tenant's settings
      description: Omitted fields stay unchanged. A tenant can change only its allow list, its databases, and its spend limit within selfService.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {selfService: {$ref: "#/components/schemas/SelfService"}, limits: {$ref: "#/components/schemas/TenantLimits"}, allowList: {$ref: "#/components/schemas/AllowList"}, compute: {$ref: "#/components/schemas/ComputeClass"}, databases: {$ref: "#/components/schemas/Databases"}}}}}}
      responses: {"200": {$ref: "#/components/responses/Tenant"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete a tenant with its backups, tokens and accounts
      description: May be repeated while the deletion runs.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/match"}, {name: force, in: query, description: Also drop its tables, schema: {type: boolean, default: false}}]
      responses: {"200": {description: Deleted}, "202": {description: Still being deleted}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tenants/{tenant}/password:
    parameters: [{$ref: "#/components/parameters/tenant"}, {$ref: "#/components/parameters/match"}]
    put:
      summary: Set or generate the password with which Redis clients log in as the tenant
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {password: {type: string}, generatePassword: {type: boolean, default: false, description: Instead of password; the reply has it as generatedPassword}}}}}}
      responses: {"200": {$ref: "#/components/responses/Tenant"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove the password, which disables logins as the tenant
      x-role: operator
      responses: {"200": {$ref: "#/components/responses/Tenant"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/limits:
    parameters: [{$ref: "#/components/parameters/table"}, {$ref: "#/components/parameters/match"}]
    put:
      summary: Change a table's limits
      x-role: operator
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Limits"}}}}
      responses: {"200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tokens:
    get: {summary: List tokens without their secrets, x-role: admin, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{tokens: [Token], next}"}, default: {$ref: "#/components/responses/Error"}}}
    post:
      summary: Create a token; its secret is returned only once
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, role]
              properties:
                name: {type: string}
                role: {type: string, enum: [admin, operator, viewer]}
                tenant: {type: string, description: Confines the token to a tenant; the same as the name tenant/name}
                days: {type: integer, minimum: 1, maximum: 3650, description: Lifetime in days}
                expiresAt: {type: string, format: date-time, description: Instead of days}
      responses: {"201": {description: The token}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tokens/{token}:
    parameters: [{name: token, in: path, required: true, description: Token id, schema: {type: integer}}]
    delete: {summary: Revoke a token, x-role: admin, responses: {"200": {description: Revoked}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/accounts:
    get: {summary: List accounts, x-role: admin, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{accounts: [Account], next}, by name"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/accounts/{account}:
    parameters: [{name: account, in: path, required: true, schema: {type: string}}]
    get:
      summary: Get an account
      x-role: admin
      responses: {"200": {$ref: "#/components/responses/Account"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Create an account, or change its role or password
      description: A new password ends the account's sessions. Omit it to keep the current one.
      x-role: admin
      parameters: [{$ref: "#/components/parameters/match"}, {$ref: "#/components/parameters/noneMatch"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [role]
              properties:
                role: {type: string, enum: [admin, operator, viewer]}
                password: {type: string, minLength: 12, maxLength: 512, description: Required for a new account}
      responses: {"200": {$ref: "#/components/responses/Account"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete an account and end its sessions
      x-role: admin
      parameters: [{$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "{deleted}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/accounts/{account}/sessions:
    parameters: [{name: account, in: path, required: true, schema: {type: string}}]
    delete: {summary: End an account's sessions, x-role: admin, responses: {"200": {description: "{loggedOut}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/audit:
    get:
      summary: List the last 10,000 audit entries, newest first
      x-role: admin
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, description: The `next` value of the previous page, schema: {type: integer}}
        - {name: account, in: query, description: "The caller: an account name, or `token NAME`", schema: {type: string}}
        - {name: subject, in: query, description: "The resource, such as `shop` or `table shop`", schema: {type: string}}
      responses: {"200": {description: "{entries: [AuditEntry], next}; the last page has no `next`"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/session:
    get:
      summary: Get the caller's identity and role
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Session"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Start a browser session
      description: |
        Takes an account and password, or a token, and sets an HttpOnly cookie. Send the response's `csrf` as `X-Pika-Csrf` with every
        change. Programs should send a bearer token instead.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                account: {type: string}
                password: {type: string}
                token: {type: string, description: Instead of account and password}
      responses:
        "200": {$ref: "#/components/responses/Session"}
        "429": {description: Too many failed logins; wait for Retry-After seconds}
        default: {$ref: "#/components/responses/Error"}
    delete: {summary: Log out, x-role: viewer, responses: {"200": {description: "{ended}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/session/providers:
    get: {summary: Tell whether single sign-on is configured, security: [], responses: {"200": {description: "{oidc}"}}}
  /api/v1/session/oidc:
    get: {summary: Send a browser to the identity provider, security: [], responses: {"303": {description: To the provider}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/session/oidc/callback:
    get: {summary: Start a session for a browser that returns from the identity provider, security: [], responses: {"303": {description: To the console}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/session/password:
    put:
      summary: Change the caller's password and end the account's other sessions
      x-role: viewer
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [password, newPassword], properties: {password: {type: string, description: Current password}, newPassword: {type: string, minLength: 12, maxLength: 512}}}}}}
      responses: {"200": {description: "{account}"}, default: {$ref: "#/components/responses/Error"}}
  /health:
    get: {summary: Check liveness and name the leading manager, security: [], responses: {"200": {description: Up}}}
  /ready:
    get: {summary: Check that this manager is the leader or a standby of one, security: [], responses: {"200": {description: Ready}, "503": {description: Not ready}}}
  /metrics:
    get: {summary: Get Prometheus metrics; a standby exports only process and leader metrics, x-role: viewer, responses: {"200": {description: Prometheus text format 0.0.4}}}
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
    session: {type: apiKey, in: cookie, name: pika-CLUSTER, description: Set by POST /api/v1/session. Changes also need the X-Pika-Csrf header}
  parameters:
    tenant: {name: tenant, in: path, required: true, schema: {type: string}}
    table: {name: table, in: path, required: true, description: "Name, tenant/name or id", schema: {type: string}}
    backup: {name: backup, in: path, required: true, description: "Backup id, or a table's name for its newest backup", schema: {type: string}}
    wait: {name: wait, in: query, description: Seconds to wait for the job, schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
    key: {name: Idempotency-Key, in: header, description: A retry with the same key returns the same job, schema: {type: string, maxLength: 128}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
    after: {name: after, in: query, description: The `next` value of the previous page, schema: {type: string}}
    match: {name: If-Match, in: header, description: Expected ETag; a mismatch returns 412, schema: {type: string, example: '"12"'}}
    noneMatch: {name: If-None-Match, in: header, description: Create only if the resource does not exist, schema: {type: string, enum: ["*"]}}
    dryRun: {name: dry-run, in: query, description: Return the plan without executing it, schema: {type: boolean, default: false}}
  responses:
    Account: {description: The account; its ETag is for If-Match, content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}}
    Tenant: {description: The tenant; its ETag is for If-Match, content: {application/json: {schema: {$ref: "#/components/schemas/Tenant"}}}}
    Session: {description: The session, content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}}
    Plan: {description: "With dry-run the plan: {moves: [{table, from, to, source, target, part, leader, bytes}], slots, bytes, nodes: [{node, slotsBefore, slotsAfter, replicasChange}]}; otherwise the finished job", content: {application/json: {schema: {type: object}}}}
    Job: {description: The job, content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}
    Error: {description: An error, content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Verification: {description: Results so far, content: {application/json: {schema: {$ref: "#/components/schemas/Verification"}}}}
    Upgrade: {description: The feature levels, content: {application/json: {schema: {$ref: "#/components/schemas/Upgrade"}}}}
    Recovery: {description: Tables in the object store, content: {application/json: {schema: {type: object, properties: {objectStore: {type: string}, tables: {type: array, items: {$ref: "#/components/schemas/StoredTable"}}}}}}}
    Activation:
      description: The table; 200 if the change is complete, 202 if not
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/Table"}
              - {type: object, properties: {done: {type: boolean}, waiting: {type: string, description: What it waits for; empty when done}}}
  schemas:
    Commands:
      type: object
      additionalProperties: false
      required: [commands]
      properties:
        commands: {type: array, minItems: 1, maxItems: 1000, items: {type: array, minItems: 1, items: {type: string}}}
        base64: {type: boolean, default: false, description: "All arguments and all strings in the results are in Base64, except errors and OK"}
        transaction: {type: boolean, default: false}
        asOf: {type: string, description: "Reads a serverless table at this time or age, like PKASOF. Needs feature level 3"}
    SelfService:
      description: The most that the tenant may choose for itself. Needs feature level 3.
      type: object
      additionalProperties: false
      properties:
        spendLimitCents: {type: integer, default: 0, description: "0: only operators set the spend limit"}
        units: {type: number, default: 0, description: Of each table}
        readers: {type: integer, default: 0}
        writers: {type: integer, default: 1}
    Balancing:
      type: object
      additionalProperties: false
      properties:
        moves: {type: boolean, description: Whether slots move between nodes to even out load and size}
        splitMegabytes: {type: integer, minimum: 0, description: A larger range is split; 0 means never}
        splitOps: {type: integer, minimum: 0, description: A range with more operations per second is split; 0 means never}
    KeyRange:
      type: object
      description: Viewers do not get start and end. Figures are missing until the leader has measured them.
      properties:
        slot: {type: integer}
        start: {type: string, description: Inclusive}
        end: {type: string, description: Exclusive; empty for the last range}
        boundary: {type: string, enum: [manual, automatic], description: Who chose the start}
        leader: {type: integer}
        replicas: {type: array, items: {type: integer}}
        keys: {type: integer}
        bytes: {type: integer, description: Estimated from a sample of keys}
        operationsPerSecond: {type: integer}
    Tenant:
      type: object
      properties:
        id: {type: integer, description: Shown to operators only}
        name: {type: string}
        state: {type: string, enum: [active, deleting]}
        url: {type: string, description: For Redis clients; replace PASSWORD}
        password: {type: boolean}
        generatedPassword: {type: string, description: Only in the reply to the request that generated it}
        generatedToken: {type: string, description: "With generatedPassword: the login token, for clients that send only a password"}
        tables: {type: integer}
        databases: {$ref: "#/components/schemas/Databases"}
        limits: {$ref: "#/components/schemas/TenantLimits"}
        allowList: {$ref: "#/components/schemas/AllowList"}
        compute: {$ref: "#/components/schemas/ComputeClass"}
        promotion: {$ref: "#/components/schemas/Promotion"}
        createdAt: {type: string, format: date-time}
        etag: {type: string}
    ComputeClass: {type: string, enum: [shared, dedicated, auto], description: "Whether tables share a process with other tenants. Of the tenant default, the class that new tenants and its new tables start with."}
    Databases: {type: string, enum: [shared, separate], description: "Whether databases 0 to 15 share channels, scripts, functions, users and CONFIG values. Default from feature level 3: shared."}
    Eviction: {type: string, enum: [noeviction, allkeys-lru, allkeys-lfu, allkeys-random, volatile-lru, volatile-lfu, volatile-random, volatile-ttl]}
    BranchTtl: {type: string, description: "The time from now until the branch is dropped, such as 12h or 7d, or never"}
    Discard: {type: boolean, default: false, description: "Drops the replaced state when the restore is done. It excludes keepAs and ttl."}
    KeepAs: {type: string, description: "The name of the branch that keeps the replaced state. Default: TABLE-before-TIME"}
    Promotion: {type: string, enum: [none, load, crash], description: Why a dedicated node is wanted in spite of the class}
    AllowList: {type: array, maxItems: 64, items: {type: string, example: 192.0.2.0/24}, description: The networks that Redis clients may connect from; empty allows all}
    Limits:
      type: object
      description: 0 means no limit. In a request, an omitted limit stays unchanged.
      properties:
        requestUnitsPerSecond: {type: integer, minimum: 0}
        burstRequestUnits: {type: integer, minimum: 0, description: 0 is one second of the rate}
        connections: {type: integer, minimum: 0}
        storedBytes: {type: integer, minimum: 0}
    TenantLimits:
      allOf:
        - {$ref: "#/components/schemas/Limits"}
        - type: object
          properties:
            tables: {type: integer, minimum: 0, description: A new tenant gets 100}
            monthlyRequestUnits: {type: integer, minimum: 0}
            spendLimitCents: {type: integer, minimum: 0}
    Backup:
      type: object
      properties:
        id: {type: string}
        table: {type: string}
        tableId: {type: integer}
        clusterId: {type: string}
        serverless: {type: boolean}
        slots: {type: integer}
        trigger: {type: string, enum: [manual, schedule, bgsave, archive]}
        startedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time, description: Time of the last slot's snapshot}
        keys: {type: integer}
        bytes: {type: integer, description: "The size of all that it needs, including what it shares with other backups"}
        copiedBytes: {type: integer, description: The part of bytes that this backup copied}
        series: {type: string, description: "The directory under backups/data/ with its copies of a serverless table's objects"}
        archivedUntil: {type: string, format: date-time, description: Any time from finishedAt to this one can be restored}
        archivedBytes: {type: integer}
    BackupPolicy:
      type: object
      properties:
        every: {type: string, description: "From 1s to 366d; omitted or never for no schedule"}
        keep: {type: integer, minimum: 1, maximum: 1000, default: 7, description: Automatic backups per trigger}
        archive: {type: boolean, default: false, description: Classic tables only}
        lastBackupAt: {type: string, format: date-time, readOnly: true}
        nextBackupAt: {type: string, format: date-time, readOnly: true}
        archivedUntil: {type: string, format: date-time, readOnly: true}
        error: {type: string, readOnly: true}
    SuspendAfter: {type: string, default: 5m, description: "Idle time before a serverless table is suspended: a duration such as 30s, 5m or 2h, or never"}
    ComputeSize:
      type: object
      additionalProperties: false
      properties:
        units: {type: number, multipleOf: 0.5, minimum: 0, maximum: 256, description: "Capacity units per node. 0: unlimited"}
        readers: {type: integer, minimum: 0, maximum: 15}
        writers: {type: integer, minimum: 1, maximum: 16}
    Scaling:
      type: object
      properties:
        table: {type: string}
        min: {$ref: "#/components/schemas/ComputeSize"}
        max: {$ref: "#/components/schemas/ComputeSize"}
        desired: {$ref: "#/components/schemas/ComputeSize"}
        reason: {type: string, description: Why the desired size last changed}
        load:
          type: object
          description: Over all nodes, in about the last second
          properties:
            usedUnits: {type: number}
            demandUnits: {type: number, description: Includes what throttling held back}
            readShare: {type: number}
            cacheBytes: {type: integer}
            connections: {type: integer}
    Retention: {type: string, default: 24h, description: "How far back a serverless table can be branched: 0 to 365d"}
    Branch:
      type: object
      properties:
        id: {type: integer}
        name: {type: string}
        dropped: {type: boolean, description: A dropped parent has only id and name}
        state: {type: string, enum: [creating, ready, dropping]}
        createdAt: {type: string, format: date-time}
        parentId: {type: integer, description: Absent for the root}
        at: {type: string, format: date-time, description: The point in the parent's history}
    Lineage:
      type: object
      description: Absent for a table that was created empty.
      properties:
        kind: {type: string, enum: [branch, recovery, backup]}
        source: {type: string, description: Name of the source table}
        sourceId: {type: integer, description: Branches only}
        sourceDropped: {type: boolean, description: Branches only}
        at: {type: string, format: date-time, description: The time that the inherited data reaches}
        expiresAt: {type: string, format: date-time, description: When the branch is dropped}
        replaced: {type: boolean, description: The branch keeps a state that a restore in place replaced}
    Timeline:
      type: object
      properties:
        table: {type: string}
        retention: {$ref: "#/components/schemas/Retention"}
        retentionMs: {type: integer}
        earliest: {type: string, format: date-time}
        earliestRestore: {type: string, format: date-time, description: "How far back a restore in place reaches, through replaced states"}
        latest: {type: string, format: date-time}
        uploadedUntil: {type: string, format: date-time, description: The newest write in the object store; absent if there is none}
        storedBytes: {type: integer}
        liveBytes: {type: integer, description: "The part of storedBytes that is live data, estimated"}
        garbageBytes: {type: integer, description: "The rest of storedBytes: overwritten or deleted, and not merged away yet"}
        historyBytes: {type: integer, description: What only the restore window needs in the object store}
        shortenedBy: {type: string, enum: [age, history-limit, disk-space, reshard, earlier-retention], description: Why the window is shorter than the retention; absent if it is not}
        points: {type: array, description: Write activity since the previous point, items: {type: object, properties: {at: {type: string, format: date-time}, writtenBytes: {type: integer}}}}
        branches: {type: array, items: {$ref: "#/components/schemas/Branch"}}
    StoredTable:
      type: object
      properties:
        tenant: {type: string}
        database: {type: integer, description: The number that SELECT takes within the tenant}
        limits: {$ref: "#/components/schemas/Limits"}
        name: {type: string}
        prefix: {type: string}
        clusterId: {type: string}
        slots: {type: integer}
        keys: {type: integer}
        bytes: {type: integer}
        users: {type: integer}
        libraries: {type: integer}
        password: {type: boolean}
        reaches: {type: string, format: date-time, description: The newest uploaded write; absent if there is none}
        status: {type: string, enum: [recoverable, recovered, superseded, name-taken, damaged, failed]}
        error: {type: string, description: Why it is skipped; may be empty}
        table: {type: string, description: Its name in this cluster}
        job: {$ref: "#/components/schemas/Job"}
    Tiering:
      type: object
      description: Counters start with each storage server's process. A table has the first ten fields, while a server reports it.
      properties:
        hotBytes: {type: integer, description: In the disk caches of storage servers}
        coldBytes: {type: integer, description: Size of the current data in the object store}
        liveBytes: {type: integer, description: "The part of coldBytes that is live data, estimated"}
        garbageBytes: {type: integer, description: "The rest of coldBytes: overwritten or deleted, and not merged away yet"}
        dataBytes: {type: integer, description: "Only of a table: its live data before compression, without the newest writes"}
        historyBytes: {type: integer, description: What only restore windows need in the object store}
        cacheHits: {type: integer}
        cacheMisses: {type: integer}
        cacheHitRate: {type: number, description: 0 to 1; absent before the first read}
        requestCount: {type: integer, description: Object store requests}
        cacheCapacityBytes: {type: integer}
        indexCacheBytes: {type: integer, description: The memory that index pages may take}
        storeFreeBytes: {type: integer, description: Only of a server that reads a directory store in place}
        uploadedBytes: {type: integer}
        downloadedBytes: {type: integer}
        requests: {type: object, description: Object store requests by operation, additionalProperties: {type: integer}}
    ServerlessTable:
      type: object
      description: Present on serverless tables only. Each server reports its 100 largest backlogs; smaller ones read as 0.
      properties:
        state: {type: string, enum: [suspended, waking, active, suspending]}
        epoch: {type: integer, description: Grows with every new writer}
        error: {type: string, description: Why it does not wake; may be empty}
        computeNode: {type: integer, description: The writer of slot 0; missing while suspended}
        computeName: {type: string}
        computeClass: {$ref: "#/components/schemas/ComputeClass"}
        promotion: {$ref: "#/components/schemas/Promotion"}
        runsOn: {type: string, enum: [shared, dedicated], description: The kind of its compute node; missing while suspended}
        readConsistency: {type: string, enum: [strong, session, eventual]}
        relocating: {type: boolean, description: "A requested move is outstanding, or a new writer does not serve yet"}
        layoutWaiting: {type: string, description: Why a reader or handover cannot start; may be empty}
        layoutError: {type: string, description: Why the latest reader or handover failed; may be empty}
        handover: {type: object, properties: {stage: {type: string, enum: [saving, warming]}, reason: {type: string}}}
        compute:
          type: array
          items:
            type: object
            description: Readers have no slots or epoch. Lag and reads are those that a reader or target last reported.
            properties:
              node: {type: integer}
              role: {type: string, enum: [writer, reader, target, departing]}
              ready: {type: boolean, description: Whether it serves commands}
              name: {type: string}
              host: {type: string}
              revision: {type: string}
              draining: {type: boolean}
              computeClass: {type: string, enum: [shared, dedicated]}
              fromSlot: {type: integer}
              toSlot: {type: integer}
              epoch: {type: integer}
              lagBytes: {type: integer}
              lagMs: {type: integer}
              reads: {type: integer}
        storageNode: {type: integer}
        walGroup: {type: integer}
        objectPrefix: {type: string}
        suspendAfter: {$ref: "#/components/schemas/SuspendAfter"}
        suspendAfterMs: {type: integer, description: "0: never"}
        retention: {$ref: "#/components/schemas/Retention"}
        retentionMs: {type: integer}
        descriptorCurrent: {type: boolean, description: "The object store has the current settings, users and functions"}
        tiering: {$ref: "#/components/schemas/Tiering"}
        retainedWalBytes: {type: integer, description: Committed and not yet trimmed}
        uploadLagBytes: {type: integer}
        uploadLagMs: {type: integer, description: Age of the oldest record that is not in the object store}
        uploadError: {type: string}
        url: {type: string, example: "redis://shop:PASSWORD@127.0.0.1:9220", description: "Through a gateway, or a data node if there is none. PASSWORD is a placeholder"}
    ServerlessStatus:
      type: object
      properties:
        objectStoreId: {type: string, description: Names the marker that identifies the object store; empty until it is written}
        tables: {type: object, description: Number of serverless tables by state, additionalProperties: {type: integer}}
        tiering: {$ref: "#/components/schemas/Tiering"}
        pool:
          type: object
          properties:
            target: {type: integer, description: The setting pool-size}
            max: {type: integer, description: The setting max-compute-nodes}
            idle: {type: integer}
            starting: {type: integer, description: Registered and not yet ready}
            assigned: {type: integer}
            silent: {type: integer}
            error: {type: string, description: Why the pool is not refilled; may be empty}
            nodes: {type: array, items: {type: object, properties: {id: {type: integer}, name: {type: string}, state: {type: string, enum: [idle, starting, assigned, silent]}, host: {type: string}, revision: {type: string}, draining: {type: boolean}, computeClass: {type: string, enum: [shared, dedicated], description: Missing in the pool}, tenants: {type: integer, description: Of a shared node}, maxTenants: {type: integer}, utilization: {type: number, description: "Of a shared node's CPU, from 0 to 1"}, tenant: {type: string}, table: {type: string, description: The first table of a dedicated node}, tables: {type: array, items: {type: string}}}}}
        walGroups:
          type: array
          items:
            type: object
            properties:
              id: {type: integer}
              state: {type: string, enum: [healthy, degraded, unavailable]}
              leader: {type: integer, description: Node id; missing if there is none}
              members: {type: array, items: {type: integer}, description: The nodes that should vote}
              voters: {type: array, items: {type: integer}, description: The raft configuration that the leader reports}
              retainedBytes: {type: integer}
              tables: {type: integer}
              error: {type: string}
        storage:
          type: array
          items:
            type: object
            properties:
              id: {type: integer}
              name: {type: string}
              state: {type: string, enum: [alive, suspect, dead]}
              objectStore: {type: string}
              error: {type: string}
              tables: {type: integer}
              uploadLagBytes: {type: integer}
              uploadLagMs: {type: integer}
              tiering: {$ref: "#/components/schemas/Tiering"}
        gateways: {type: array, items: {type: object, properties: {id: {type: integer}, name: {type: string}, state: {type: string}, host: {type: string}, clientPort: {type: integer}, tlsPort: {type: integer}, connections: {type: integer}}}}
    Upgrade:
      type: object
      properties:
        featureLevel: {type: integer}
        maxFeatureLevel: {type: integer, description: The highest that this manager supports}
        finalized: {type: boolean}
        canFinalize: {type: boolean}
        reason: {type: string, description: What blocks finalizing; may be empty}
        nodes: {type: array, items: {type: object, properties: {id: {type: integer}, name: {type: string}, state: {type: string}, softwareVersion: {type: string}, featureLevel: {type: integer}}}}
    Account:
      type: object
      properties:
        name: {type: string}
        role: {type: string, enum: [admin, operator, viewer]}
        createdAt: {type: string, format: date-time}
        changedAt: {type: string, format: date-time}
        etag: {type: string, description: For If-Match}
    Session:
      type: object
      properties:
        account: {type: string, description: Absent for a token}
        token: {type: string, description: Token name}
        role: {type: string, enum: [admin, operator, viewer]}
        csrf: {type: string, description: Value for X-Pika-Csrf; absent with bearer authentication}
        standalone: {type: boolean, description: Whether this is a standalone server; absent with bearer authentication}
        expiresAt: {type: string, format: date-time, description: "Idle expiry of the session, or expiry of the token; absent if there is none"}
    AuditEntry:
      type: object
      properties:
        id: {type: integer}
        at: {type: string, format: date-time}
        by: {type: string, description: "An account name, or `token NAME`", example: token ci}
        from: {type: string, description: Caller's address}
        action: {type: string, example: set-replication}
        subject: {type: string, example: table shop}
        outcome: {type: string, description: "done, or the reason for a refused login"}
        before: {type: object, description: "Previous values, without secrets", additionalProperties: {type: string}}
        after: {type: object, additionalProperties: {type: string}}
    Error:
      type: object
      properties:
        code: {type: string, example: table_exists}
        message: {type: string}
        hint: {type: string, description: What to do; may be empty}
    Verification:
      type: object
      properties:
        table: {type: string}
        tableId: {type: integer}
        replicas: {type: integer, description: "Follower replicas, summed over slots"}
        equal: {type: integer, description: Replicas that match their leader at the same log position}
        different: {type: integer, description: "Replicas that differ, which indicates a bug or disk corruption"}
        others:
          type: array
          description: Up to 1000 ranges that are not verified as equal
          items:
            type: object
            properties:
              from: {type: integer}
              to: {type: integer, description: Inclusive}
              leader: {type: integer}
              node: {type: integer, description: Follower's node id}
              result: {type: string, enum: [waits, different, not-possible], description: "not-possible: out of sync or disconnected; will be retried"}
    SlotRange:
      type: object
      properties:
        from: {type: integer}
        to: {type: integer, description: Inclusive}
        epoch: {type: integer}
        leader: {type: integer, description: Node id; 0 while a serverless table is suspended}
        replicas: {type: array, items: {type: integer}, description: "Node ids, including the leader"}
        learners: {type: array, items: {type: integer}, description: Non-voting replicas}
        group: {type: integer, description: Raft tables only}
        term: {type: integer, description: Raft tables only}
        inStep: {type: array, items: {type: integer}, description: "In-sync followers: at the leader's last heartbeat, they had all records from before the previous one. Absent until the leader reports"}
    RaftGroup:
      type: object
      properties:
        id: {type: integer}
        state: {type: string, enum: [healthy, degraded, unavailable]}
        leader: {type: integer, description: Node id; 0 without a leader}
        term: {type: integer}
        commitIndex: {type: integer}
        slots: {type: integer}
        tableCount: {type: integer}
        tables: {type: array, items: {type: string}, description: The first 20 names}
        members:
          type: array
          items:
            type: object
            properties:
              node: {type: integer}
              role: {type: string, enum: [leader, follower, unreachable]}
              inSync: {type: boolean}
              error: {type: string}
              term: {type: integer}
              appliedIndex: {type: integer}
              lag: {type: integer, description: Committed entries that it has not applied; absent if it is unreachable}
    Table:
      type: object
      properties:
        id: {type: integer, description: Also the index of SELECT}
        name: {type: string}
        slots: {type: integer}
        state: {type: string, enum: [creating, ready, dropping]}
        blocked: {type: boolean}
        log: {type: string, enum: [binlog, raft, wal]}
        partition: {type: string, enum: [hash, range]}
        keyRanges: {type: integer, description: The number of ranges of a range table}
        rangeChange: {type: string, enum: [none, split-copy, split-commit, merge-prepare, merge-copy, merge-retire, merge-roll-back]}
        balancing: {$ref: "#/components/schemas/Balancing"}
        crossSlot: {type: string, enum: [atomic, refuse, serve], description: Policy for commands whose keys span slots}
        replicas: {type: integer, description: Configured replicas per slot}
        acks: {type: string, description: "Followers that must acknowledge a write: a number, or majority"}
        password: {type: boolean, description: Whether a password is set}
        createdAt: {type: string, format: date-time}
        version: {type: integer, description: Topology version of its last change}
        etag: {type: string, description: "For If-Match: changes when one of its settings does"}
        leaders: {type: array, items: {type: object, properties: {node: {type: integer}, slots: {type: integer}}}}
        operationsPerSecond: {type: number, description: Latest command rate; 0 unless the table is among a node's 100 busiest}
        latencyP50Us: {type: integer, description: "Median latency in microseconds; 0 without traffic"}
        latencyP99Us: {type: integer}
        crossSlotPerSecond: {type: number, description: Latest rate of cross-slot transactions}
        crossSlotShare: {type: number, description: "crossSlotPerSecond divided by operationsPerSecond, from 0 to 1"}
        keys: {type: integer, description: Latest key count; absent until reported}
        bytes: {type: integer, description: Approximate disk size of one replica; absent until reported}
        aloneRecords: {type: integer, description: "Unreplicated writes, which only the leader has because no follower is in sync; replicated tables only"}
        aloneBytes: {type: integer, description: Log size of those writes}
        aloneMs: {type: integer, description: Upper bound on the age of those writes}
        ranges: {type: array, description: Omitted in lists, items: {$ref: "#/components/schemas/SlotRange"}}
        job: {$ref: "#/components/schemas/Job"}
        lineage: {$ref: "#/components/schemas/Lineage"}
        serverless: {$ref: "#/components/schemas/ServerlessTable"}
        eviction: {$ref: "#/components/schemas/Eviction"}
    Node:
      type: object
      properties:
        id: {type: integer}
        name: {type: string, description: May be empty}
        roles: {type: array, items: {type: string, enum: [data, gateway, compute, wal, storage]}}
        table: {type: string, description: The table that a compute node is assigned to}
        featureLevel: {type: integer, description: The highest that it supports; 0 until it has reported}
        servicePort: {type: integer, description: "WAL and storage services; 0: none"}
        raftPort: {type: integer}
        host: {type: string}
        clientPort: {type: integer}
        tlsPort: {type: integer, description: "Clients with TLS; 0: none"}
        peerPort: {type: integer}
        adminPort: {type: integer}
        zone: {type: string}
        state: {type: string, enum: [alive, suspect, dead]}
        leaving: {type: boolean, description: Being removed}
        softwareVersion: {type: string}
        storeId: {type: string}
        registeredAt: {type: string, format: date-time}
        slots: {type: integer, description: Slots that the node leads}
        silentMs: {type: integer, description: Time since the last heartbeat}
        appliedVersion: {type: integer, description: Applied topology version}
        startedAt: {type: string, format: date-time}
        keys: {type: integer}
        operations: {type: integer, description: Commands since the process was started}
        operationsPerSecond: {type: number, description: Command rate at the last heartbeat}
        latencyP50Us: {type: integer, description: "Median latency in microseconds; 0 without traffic"}
        latencyP99Us: {type: integer}
        connections: {type: integer}
        memoryUsedBytes: {type: integer}
        diskUsedBytes: {type: integer}
        diskFreeBytes: {type: integer}
        trouble: {type: string, description: The problem that the node reports; empty if healthy}
    Job:
      type: object
      properties:
        id: {type: integer}
        kind: {type: string, example: create-table}
        status: {type: string, enum: [running, paused, cancelling, done, failed, cancelled]}
        table: {type: string}
        tableId: {type: integer}
        node: {type: string}
        nodeId: {type: integer}
        tables: {type: string, description: Set for a job that covers several tables}
        controls: {type: array, items: {type: string, enum: [pause, resume, cancel]}, description: Available actions}
        slots: {type: object, properties: {done: {type: integer}, total: {type: integer}}}
        work: {type: object, description: Progress of a backup or restore, properties: {done: {type: integer}, total: {type: integer}, unit: {type: string}}}
        result: {type: object, description: "For a branch or recovery, `at` is the time that the table reaches. A restore in place has `discarded`, or `dropped` with the name of an older replaced state that it dropped. For a change of a table, `unconfirmed` counts the unreachable nodes that may not know it.", additionalProperties: {type: string}}
        etaSeconds: {type: integer, description: Estimated time remaining}
        priority: {type: string, enum: [clients, speed], description: Set while a job with background work runs}
        heldBack:
          type: array
          description: Where admission control is slowing the job down
          items:
            type: object
            properties:
              nodeId: {type: integer}
              work: {type: string, enum: [copy, full-sync, backup]}
              reason: {type: string, enum: [clients, rate-limit]}
              seconds: {type: integer, description: How long it has been held back}
              cpuPercent: {type: integer, description: "For reason clients: its share of one core"}
              loopDelayMicros: {type: integer, description: "For reason clients: how long the node's event loops wait when they are late"}
              bytesPerSecond: {type: integer, description: "For reason rate-limit: repl-copy-rate"}
        by: {type: string, description: Name of the token}
        createdAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        error: {type: string}
        waiting: {type: string, description: What it waits for, example: waiting for node 2 to load the table}
        progress: {type: string, example: 2/4}
        steps:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              text: {type: string}
              status: {type: string, enum: [pending, running, done]}
              startedAt: {type: string, format: date-time}
              finishedAt: {type: string, format: date-time}
