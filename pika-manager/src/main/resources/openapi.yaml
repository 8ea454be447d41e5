openapi: 3.0.3
info:
  title: Pika manager
  version: v1
  description: |
    Tables, nodes, jobs and tokens of one cluster. Every route below needs a token (`Authorization: Bearer TOKEN`), or a session, whose
    role is at least the one in `x-role`; each role includes those before it: viewer, operator, admin. What changes a
    table or removes a node is a job: the answer is 202 with the job, or 200 when it was over within `wait` seconds. An
    `Idempotency-Key` makes an order safe to repeat: the same key gives the same job. Errors are
    `{"code", "message", "hint"}`. A table is named by its name or by its id.
security: [{token: []}, {session: []}]
paths:
  /api/v1/cluster:
    get: {summary: The cluster as a whole, x-role: viewer, responses: {"200": {description: Counts and versions}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/version:
    get: {summary: Which version this is, x-role: viewer, responses: {"200": {description: The version}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/upgrade:
    get:
      summary: The cluster's feature level and the highest level that each node supports
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Upgrade"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/upgrade/finalize:
    post:
      summary: Raise the feature level to the highest that this manager supports
      description: Idempotent. Refused while a node does not support the level. Cannot be undone.
      x-role: admin
      responses: {"200": {$ref: "#/components/responses/Upgrade"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/serverless:
    get:
      summary: The compute pool, WAL groups, storage servers and gateways
      x-role: viewer
      responses:
        "200": {description: The status as of the last heartbeats, content: {application/json: {schema: {$ref: "#/components/schemas/ServerlessStatus"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/events:
    get:
      summary: The cluster as it changes, as server-sent events
      description: |
        First the whole picture (of tables, the first thousand by name), then what has changed, each thing at most twice a second.
        `event` is `cluster`, `node`, `job`, `table`, `alert` or `occurrence`, `data` the same JSON as the route of that thing gives.
        `node-gone` has the `id` of a removed node; other removals have no event.
        `ping` comes every ten seconds. A stream ends after some minutes: open it again, with `Last-Event-ID`
        so that no occurrence is missed.
      x-role: viewer
      responses: {"200": {description: The stream, content: {text/event-stream: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/history:
    get:
      summary: Figures over time
      description: "Kept by this manager: in steps of 10 s for an hour, 1 min for a day, 15 min for two weeks; of the first hundred nodes and the busiest hundred tables."
      x-role: viewer
      parameters:
        - {name: series, in: query, description: "With commas between: operations, p50, p99, memory, disk, connections, keys; all when missing", schema: {type: string}}
        - {name: node, in: query, description: "Its id; with neither node nor table: the cluster's figures", schema: {type: integer}}
        - {name: table, in: query, description: Name or id, schema: {type: string}}
        - {name: from, in: query, description: "An instant, or seconds since 1970; an hour before to when missing", schema: {type: string}}
        - {name: to, in: query, schema: {type: string}}
        - {name: points, in: query, description: About how many values of each series, schema: {type: integer, minimum: 1, maximum: 2000, default: 400}}
      responses: {"200": {description: "{stepSeconds, from, series: {operations: [number or null], ...}}; null: nobody looked then"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/occurrences:
    get:
      summary: What has happened, the newest first; the newest ten thousand are kept
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, description: The next of the page before, schema: {type: integer}}
      responses: {"200": {description: "{occurrences: [{id, at, kind, severity, text, node, table, job}], next}; without next it is the last page"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/alerts:
    get:
      summary: What is wrong now and what to do about it, the worst first
      x-role: viewer
      responses: {"200": {description: "{alerts: [{code, severity, text, hint, since, node, table}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes:
    get: {summary: All nodes, x-role: viewer, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{nodes: [Node], next}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/nodes/{node}:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: One node
      x-role: viewer
      responses:
        "200": {description: The node, content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Remove a node that will not come back
      description: Refused while it is alive, and while it leads slots unless force is true; then these slots begin empty on other nodes.
      x-role: admin
      parameters:
        - {name: force, in: query, schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/wait"}
        - {$ref: "#/components/parameters/key"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/slow-log:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: Slow commands of all tables at a node, the newest first; what goes in says the node's setting slowlog-log-slower-than
      x-role: operator
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{entries: [{id, at, micros, table, command, arguments, client}]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/hot-keys:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    get:
      summary: Keys that are asked for most in the slots that a node leads, of all tables, with estimates of how often
      description: One command in 64 is looked at, and newer ones count more; keys asked for less than ten times a second are not told. Names of keys (key) are for operators.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{table, slot, node, key, operationsPerSecond, readsPerSecond, writesPerSecond}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables:
    get:
      summary: Tables by name, or those that are being dropped by id
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: after, in: query, description: The next of the page before, schema: {type: string}}
        - {name: prefix, in: query, description: What names begin with, schema: {type: string}}
        - {name: state, in: query, schema: {type: string, enum: [creating, ready, dropping]}}
        - {name: order, in: query, description: "busiest: those that clients use most first; goes with limit only, and has no next page", schema: {type: string, enum: [name, busiest], default: name}}
      responses: {"200": {description: "{tables: [Table], next}; without next it is the last page"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Create a table
      description: What is there already exactly so (slots and password) is not refused but answered with the job that made it.
      x-role: operator
      parameters:
        - {name: dry-run, in: query, description: "Shows where its slots would go, and makes nothing: {table, slots, ranges, nodes: [{node, slotsBefore, slotsAfter, replicasChange}], notes}", schema: {type: boolean, default: false}}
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
                suspendAfter: {$ref: "#/components/schemas/SuspendAfter"}
                password: {type: string, minLength: 1, maxLength: 512, description: "Without one the table is open, to clients on the node's own machine only"}
                crossSlot: {type: string, enum: [refuse, serve], default: refuse, description: What becomes of commands whose keys lie in several slots}
                replicas: {type: integer, minimum: 1, maximum: 7, default: 1, description: "Copies of every slot, each on another node"}
                acks: {type: string, pattern: "^([0-9]|majority)$", default: "0", description: "Followers that must have a write before it is answered: a number, or majority"}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: One table with where its slots are
      x-role: viewer
      responses:
        "200": {description: The table, content: {application/json: {schema: {$ref: "#/components/schemas/Table"}}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      summary: Drop a table with its data
      description: Its name is free at once; the job is done when no node has data of it any more.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/slots:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Leader, epoch and replicas of slots
      x-role: viewer
      parameters: [{name: slot, in: query, description: Only the range that it is in, schema: {type: integer}}]
      responses: {"200": {description: "{table, tableId, slots, ranges: [SlotRange]}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/hot-keys:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Keys of a table that are asked for most, with estimates of how often
      description: As of a node, from all that lead slots of the table; silentNodes did not answer.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{table, slot, node, key, operationsPerSecond, readsPerSecond, writesPerSecond}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/big-keys:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: The largest keys of a table, from 64 KB or a thousand elements
      description: Bytes of collections are estimated from some of their elements. Names of keys (key) are for operators; silentNodes did not answer.
      x-role: viewer
      parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}]
      responses: {"200": {description: "{keys: [{slot, node, key, type, elements, bytes}], silentNodes}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/rename:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Give a table another name
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [name], properties: {name: {type: string}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/password:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Set the password
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [password], properties: {password: {type: string, minLength: 1, maxLength: 512}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Remove the password; the table is then open to clients on the node's own machine
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/cross-slot:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Say whether commands whose keys lie in several slots are served, in parts that are not one instant together
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [crossSlot], properties: {crossSlot: {type: string, enum: [refuse, serve]}}}}}}
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/replication:
    parameters: [{$ref: "#/components/parameters/table"}]
    put:
      summary: Change how many copies a table has, and what its writes wait for, while it is in use
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, properties: {replicas: {type: integer, minimum: 1, maximum: 7, description: "Copies of every slot, each on another node; as it is when missing"}, acks: {type: string, pattern: "^([0-9]|majority)$", description: "Followers that must have a write before it is answered; as it is when missing"}}}}}}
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
  /api/v1/tables/{table}/accept-loss:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: For five minutes, elect leaders of a table from what replicas answer, although acknowledged writes may be lost
      x-role: admin
      responses: {"200": {description: "{seconds}: how long it holds"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/verification:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: How far the replicas of a table have been compared since the last POST
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Verification"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Compare the contents of all replicas of a table with those of their leaders, now
      description: Leaders do it while clients go on, at repl-compare-rate. It holds for an hour; what is not in step is tried again.
      x-role: operator
      responses: {"200": {$ref: "#/components/responses/Verification"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/failover:
    get:
      summary: Slots with several replicas that nobody leads, and why not yet
      x-role: viewer
      responses: {"200": {description: "{brake, waiting: [{table, tableId, from, to, why}], alarms}; brake is empty when leaders that are gone are replaced"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/failover/release:
    post:
      summary: For five minutes, replace leaders although most nodes are silent at once
      x-role: operator
      responses: {"200": {description: "{seconds}: how long it holds"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/users:
    parameters: [{$ref: "#/components/parameters/table"}]
    get:
      summary: Users of a table, by name
      x-role: viewer
      parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}]
      responses: {"200": {description: "{users: [User], next}; the user default, which is the table's own password, is none of them"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/users/{user}:
    parameters: [{$ref: "#/components/parameters/table"}, {name: user, in: path, required: true, schema: {type: string, maxLength: 128}}]
    get:
      summary: One user
      x-role: viewer
      responses: {"200": {description: "{name, enabled, anyPassword, passwords: how many, rules}"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Make a user, or replace its rights
      description: The rules are all that the user may do. Passwords stay as they are when none is given.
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
                rules: {type: array, items: {type: string}, description: "Words of ACL SETUSER on commands, keys and channels, such as ~app:*, +@read, (~tmp:* +@all)"}
                enabled: {type: boolean, default: true, description: Whether it can log in}
                password: {type: string, minLength: 1, maxLength: 512, description: Replaces those that there are}
                anyPassword: {type: boolean, default: false, description: Whatever password is right}
      responses: {"200": {description: The user}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete a user; its connections are closed
      x-role: operator
      parameters: [{$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "{deleted}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/double:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Give a table twice as many slots, while clients use it
      description: Each slot gives half of its keys to a new one on the same nodes. With dry-run what would become of it, and nothing is done.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "The job; with dry-run {table, slots, slotsAfter, keys, bytes}"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/block:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Refuse all clients of a table; its data stays
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tables/{table}/unblock:
    parameters: [{$ref: "#/components/parameters/table"}]
    post:
      summary: Let clients in again
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}, {$ref: "#/components/parameters/match"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs:
    get:
      summary: Jobs, the newest first; of those that are over, the newest thousand are kept
      x-role: viewer
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: before, in: query, description: The next of the page before, schema: {type: integer}}
        - {name: status, in: query, schema: {type: string, enum: [running, done, failed]}}
        - {name: table, in: query, description: Name or id, schema: {type: string}}
      responses: {"200": {description: "{jobs: [Job], next}; without next it is the last page"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    get:
      summary: One job, now or when it is over
      x-role: viewer
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/moves:
    post:
      summary: Bring slots of a table to another node, while clients use them
      description: Where that node has a copy already, only the leadership goes there. With dry-run the plan, and nothing is done.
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
                slots: {type: string, description: "Ranges with commas, such as 0-21,40; all where it is left out"}
                from: {type: integer, description: Node that gives its copies; where it is left out, whoever leads}
                to: {type: integer, description: Node that gets them}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/rebalance:
    post:
      summary: Bring as few slots to other nodes as it takes for all nodes to have about as much
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {tables: {type: array, items: {type: string}, description: Only these; all where it is left out}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/drain:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Bring everything that a node has to other nodes; it gets nothing any more until that is taken back
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/replace:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Bring everything that a node has to another one, and take it out of the cluster then
      description: Its process is told to end. Where the other node has a copy already, a third one gets this one's.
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
                by: {type: integer, description: Node that takes its place}
                fewerZones: {type: boolean, default: false, description: Also when copies of a slot are in fewer zones then}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/restart:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: End a node's process, to be started again, while others lead the slots that they have copies of
      description: |
        One at a time; the job is done when the node is back with all its data. Whoever looks after the process starts it again: it ends
        with exit code 7. With dry-run the plan, and in `waiting` the slots whose clients wait meanwhile.
      x-role: operator
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/wait"}, {$ref: "#/components/parameters/key"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {acceptPause: {type: boolean, default: false, description: Also when clients of some slots have to wait for it}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/manager/restart:
    post:
      summary: End the process of the manager that leads, to be started again
      description: Of several managers another one leads then. Its exit code is 7.
      x-role: admin
      responses: {"202": {description: "{manager}, the address of the one that ends"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/nodes/{node}/undrain:
    parameters: [{name: node, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Let a node have slots again; a job that drains it is cancelled
      x-role: operator
      responses: {"200": {description: The node, content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/pause:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Begin nothing new of a job that moves slots; what is under way comes to its end
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/resume:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: Go on with a job that was paused
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/jobs/{job}/cancel:
    parameters: [{name: job, in: path, required: true, schema: {type: integer}}]
    post:
      summary: End a job that moves slots; what is not handed over yet is taken back, what is done stays
      x-role: operator
      parameters: [{$ref: "#/components/parameters/wait"}]
      responses: {"200": {$ref: "#/components/responses/Job"}, "202": {$ref: "#/components/responses/Job"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tokens:
    get: {summary: "Tokens: names and roles, never the tokens themselves", x-role: admin, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{tokens: [Token], next}"}, default: {$ref: "#/components/responses/Error"}}}
    post:
      summary: Make a token; it is shown this once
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
                days: {type: integer, minimum: 1, maximum: 3650, description: How long it is good for}
                expiresAt: {type: string, format: date-time, description: Instead of days}
      responses: {"201": {description: The token}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/tokens/{token}:
    parameters: [{name: token, in: path, required: true, description: Its id, schema: {type: integer}}]
    delete: {summary: Revoke a token, x-role: admin, responses: {"200": {description: Revoked}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/accounts:
    get: {summary: People who may log in, x-role: admin, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/after"}], responses: {"200": {description: "{accounts: [Account], next}, by name"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/accounts/{account}:
    parameters: [{name: account, in: path, required: true, schema: {type: string}}]
    get:
      summary: One account
      x-role: admin
      responses: {"200": {$ref: "#/components/responses/Account"}, default: {$ref: "#/components/responses/Error"}}
    put:
      summary: Make an account, or change its role or password
      description: A new password logs out whoever is logged in with the account. Without one it stays as it is.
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
                password: {type: string, minLength: 12, maxLength: 512, description: A new account needs one}
      responses: {"200": {$ref: "#/components/responses/Account"}, default: {$ref: "#/components/responses/Error"}}
    delete:
      summary: Delete an account; whoever is logged in with it is out
      x-role: admin
      parameters: [{$ref: "#/components/parameters/match"}]
      responses: {"200": {description: "{deleted}"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/accounts/{account}/sessions:
    parameters: [{name: account, in: path, required: true, schema: {type: string}}]
    delete: {summary: Log out whoever is logged in with an account, x-role: admin, responses: {"200": {description: "{loggedOut}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/audit:
    get:
      summary: Who changed what, the newest first; the newest ten thousand are kept
      x-role: admin
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, description: The next of the page before, schema: {type: integer}}
        - {name: account, in: query, description: "Who did it: an account, or token and its name", schema: {type: string}}
        - {name: subject, in: query, description: "What it is about, such as shop or table shop", schema: {type: string}}
      responses: {"200": {description: "{entries: [AuditEntry], next}; without next it is the last page"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/session:
    get:
      summary: Who I am
      x-role: viewer
      responses: {"200": {$ref: "#/components/responses/Session"}, default: {$ref: "#/components/responses/Error"}}
    post:
      summary: Log in, in a browser
      description: |
        With account and password, or with a token. The answer sets a cookie that no script can read; requests that change something
        carry `csrf` of the answer in the header `X-Pika-Csrf` besides. Programs need no session, they send a token with each request.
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
        "429": {description: Too many attempts have failed; the header Retry-After says how many seconds to wait}
        default: {$ref: "#/components/responses/Error"}
    delete: {summary: Log out, x-role: viewer, responses: {"200": {description: "{ended}"}, default: {$ref: "#/components/responses/Error"}}}
  /api/v1/session/password:
    put:
      summary: Change my own password; my other sessions end
      x-role: viewer
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [password, newPassword], properties: {password: {type: string, description: The present one}, newPassword: {type: string, minLength: 12, maxLength: 512}}}}}}
      responses: {"200": {description: "{account}"}, default: {$ref: "#/components/responses/Error"}}
  /health:
    get: {summary: That the process answers and who leads, security: [], responses: {"200": {description: Up}}}
  /ready:
    get: {summary: That the manager leads or stands by for another one that does, security: [], responses: {"200": {description: Ready}, "503": {description: Not (yet)}}}
  /metrics:
    get: {summary: "For Prometheus; of a manager that stands by only its own process, and who leads", x-role: viewer, responses: {"200": {description: Text of version 0.0.4}}}
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
    session: {type: apiKey, in: cookie, name: pika-CLUSTER, description: "Set by POST /api/v1/session; what changes something needs the header X-Pika-Csrf too"}
  parameters:
    table: {name: table, in: path, required: true, description: Name or id, schema: {type: string}}
    wait: {name: wait, in: query, description: Seconds to wait for the job, schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
    key: {name: Idempotency-Key, in: header, description: Repeating the request with it does nothing more, schema: {type: string, maxLength: 128}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
    after: {name: after, in: query, description: The next of the page before, schema: {type: string}}
    match: {name: If-Match, in: header, description: The ETag of what you saw; 412 when somebody has changed it since, schema: {type: string, example: '"12"'}}
    noneMatch: {name: If-None-Match, in: header, description: Only if there is none yet, schema: {type: string, enum: ["*"]}}
    dryRun: {name: dry-run, in: query, description: "Answer with the plan, and do nothing", schema: {type: boolean, default: false}}
  responses:
    Account: {description: The account; its ETag is for If-Match, content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}}
    Session: {description: Who is logged in, content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}}
    Plan: {description: "With dry-run the plan: {moves: [{table, from, to, source, target, part, leader, bytes}], slots, bytes, nodes: [{node, slotsBefore, slotsAfter, replicasChange}]}; else the job, which is over", content: {application/json: {schema: {type: object}}}}
    Job: {description: The job, content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}
    Error: {description: Why not, content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Verification: {description: What was found so far, content: {application/json: {schema: {$ref: "#/components/schemas/Verification"}}}}
    Upgrade: {description: The feature levels, content: {application/json: {schema: {$ref: "#/components/schemas/Upgrade"}}}}
    Activation:
      description: The table; 200 if the change is complete, 202 if not
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/Table"}
              - {type: object, properties: {done: {type: boolean}, waiting: {type: string, description: What it waits for; empty when done}}}
  schemas:
    SuspendAfter: {type: string, default: 5m, description: "Idle time before a serverless table is suspended: a duration such as 30s, 5m or 2h, or never"}
    ServerlessTable:
      type: object
      description: Present on serverless tables only. Each server reports its 100 largest backlogs; smaller ones read as 0.
      properties:
        state: {type: string, enum: [suspended, waking, active, suspending]}
        epoch: {type: integer, description: Grows with every assignment of a compute node}
        error: {type: string, description: Why it does not wake; may be empty}
        computeNode: {type: integer, description: Node id; missing while suspended}
        computeName: {type: string}
        storageNode: {type: integer}
        walGroup: {type: integer}
        objectPrefix: {type: string}
        suspendAfter: {$ref: "#/components/schemas/SuspendAfter"}
        suspendAfterMs: {type: integer, description: "0: never"}
        retainedWalBytes: {type: integer, description: Committed and not yet trimmed}
        uploadLagBytes: {type: integer}
        uploadLagMs: {type: integer, description: Age of the oldest record that is not in the object store}
        uploadError: {type: string}
        url: {type: string, example: "redis://shop:PASSWORD@127.0.0.1:9220", description: "Through a gateway, or a data node if there is none. PASSWORD is a placeholder"}
    ServerlessStatus:
      type: object
      properties:
        tables: {type: object, description: Number of serverless tables by state, additionalProperties: {type: integer}}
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
            nodes: {type: array, items: {type: object, properties: {id: {type: integer}, name: {type: string}, state: {type: string, enum: [idle, starting, assigned, silent]}, table: {type: string}}}}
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
        account: {type: string, description: Or token}
        token: {type: string, description: Its name}
        role: {type: string, enum: [admin, operator, viewer]}
        csrf: {type: string, description: For the header X-Pika-Csrf; missing where the request came with a token}
        expiresAt: {type: string, format: date-time, description: "When it ends unless it is used; a token's own end; missing: never"}
    AuditEntry:
      type: object
      properties:
        id: {type: integer}
        at: {type: string, format: date-time}
        by: {type: string, description: "An account, or token and its name", example: token ci}
        from: {type: string, description: Its address}
        action: {type: string, example: set-replication}
        subject: {type: string, example: table shop}
        outcome: {type: string, description: "done; of a login that was refused, why"}
        before: {type: object, description: "What was changed, as it was; never a secret", additionalProperties: {type: string}}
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
        replicas: {type: integer, description: "Followers' copies of slots, each slot counted"}
        equal: {type: integer, description: Of these, those that have what their leader had at the same record}
        different: {type: integer, description: "Those that have something else: a bug or a broken disk"}
        others:
          type: array
          description: All that are not equal, at most 1000 ranges
          items:
            type: object
            properties:
              from: {type: integer}
              to: {type: integer, description: Inclusive}
              leader: {type: integer}
              node: {type: integer, description: Whose copy it is}
              result: {type: string, enum: [waits, different, not-possible], description: "not-possible: not in step or not connected; it is tried again"}
    SlotRange:
      type: object
      properties:
        from: {type: integer}
        to: {type: integer, description: Inclusive}
        epoch: {type: integer}
        leader: {type: integer, description: Node id; 0 while a serverless table is suspended}
        replicas: {type: array, items: {type: integer}, description: "Node ids, with the leader"}
        learners: {type: array, items: {type: integer}, description: "Those of the replicas that do not count yet, or no more"}
        inStep: {type: array, items: {type: integer}, description: "Followers that had, at the leader's last report, all that there was at the one before; missing while it has not reported"}
    Table:
      type: object
      properties:
        id: {type: integer, description: Also the index of SELECT}
        name: {type: string}
        slots: {type: integer}
        state: {type: string, enum: [creating, ready, dropping]}
        blocked: {type: boolean}
        crossSlot: {type: string, enum: [refuse, serve], description: What becomes of commands whose keys lie in several slots}
        replicas: {type: integer, description: Copies of every slot that were asked for}
        acks: {type: string, description: "Followers that must have a write before it is answered: a number, or majority"}
        password: {type: boolean, description: Whether it has one}
        createdAt: {type: string, format: date-time}
        version: {type: integer, description: Topology version of its last change}
        etag: {type: string, description: "For If-Match: changes when one of its settings does"}
        leaders: {type: array, items: {type: object, properties: {node: {type: integer}, slots: {type: integer}}}}
        operationsPerSecond: {type: number, description: "Commands of clients, as nodes last said; 0 too when it is not among the hundred busiest tables of any"}
        latencyP50Us: {type: integer, description: "Microseconds within which half of them were answered; 0: there were none"}
        latencyP99Us: {type: integer}
        keys: {type: integer, description: "As counted lately; missing until it has been"}
        bytes: {type: integer, description: "In files, about, one copy; missing until it has been counted"}
        aloneRecords: {type: integer, description: "Writes that only the leader has, because no other replica is in step; only of tables with replicas"}
        aloneBytes: {type: integer, description: "Bytes of these writes, as they are in the leader's log"}
        aloneMs: {type: integer, description: "Age of the oldest of them, at most"}
        ranges: {type: array, description: Only of one table, items: {$ref: "#/components/schemas/SlotRange"}}
        job: {$ref: "#/components/schemas/Job"}
        serverless: {$ref: "#/components/schemas/ServerlessTable"}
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
        slots: {type: integer, description: That it leads}
        silentMs: {type: integer, description: Since its last word}
        appliedVersion: {type: integer, description: Topology version that it serves by}
        startedAt: {type: string, format: date-time}
        keys: {type: integer}
        operations: {type: integer, description: Commands since the process was started}
        operationsPerSecond: {type: number, description: As the node last said}
        latencyP50Us: {type: integer, description: "Microseconds within which half of them were answered; 0: there were none"}
        latencyP99Us: {type: integer}
        connections: {type: integer}
        memoryUsedBytes: {type: integer}
        diskUsedBytes: {type: integer}
        diskFreeBytes: {type: integer}
        trouble: {type: string, description: Empty when it is well}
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
        tables: {type: string, description: Of a job that is about many}
        controls: {type: array, items: {type: string, enum: [pause, resume, cancel]}, description: What it can be told now; only jobs that move slots}
        slots: {type: object, properties: {done: {type: integer}, total: {type: integer}}}
        etaSeconds: {type: integer, description: "What is left, at the speed so far"}
        by: {type: string, description: Name of the token}
        createdAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        error: {type: string}
        waiting: {type: string, description: What it waits for, example: waiting for node 2 to know the table}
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
