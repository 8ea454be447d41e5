apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: tables.pika.io
spec:
  group: pika.io
  scope: Namespaced
  names: {kind: Table, singular: table, plural: tables, categories: [pika]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Tenant, type: string, jsonPath: .spec.tenant}
        - {name: Database, type: integer, jsonPath: .status.database}
        - {name: State, type: string, jsonPath: .status.state}
        - {name: Ready, type: string, jsonPath: ".status.conditions[0].status"}
        - {name: Reason, type: string, jsonPath: ".status.conditions[0].reason"}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A table of the Pika cluster in this namespace.
          type: object
          properties:
            spec:
              description: A field that is left out or removed keeps its current value in the cluster.
              type: object
              default: {tenant: default, serverless: true}
              x-kubernetes-validations:
                - rule: >-
                    self.tenant == oldSelf.tenant && self.serverless == oldSelf.serverless
                    && has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)
                    && has(self.slots) == has(oldSelf.slots) && (!has(self.slots) || self.slots == oldSelf.slots)
                    && has(self.log) == has(oldSelf.log) && (!has(self.log) || self.log == oldSelf.log)
                  message: tenant, name, serverless, slots and log cannot be changed
                - rule: "!self.serverless || !(has(self.replicas) || has(self.acks) || has(self.log))"
                  message: replicas, acks and log need serverless false
                - rule: self.serverless || !(has(self.suspendAfter) || has(self.retention) || has(self.scaling) || has(self.readConsistency))
                  message: suspendAfter, retention, scaling and readConsistency need serverless true
              properties:
                tenant: {type: string, maxLength: 63, pattern: "^[a-z][-a-z0-9]*$", default: default}
                name:
                  description: The name within the tenant. Defaults to the name of this resource.
                  type: string
                  maxLength: 63
                  pattern: "^[A-Za-z_][-A-Za-z0-9_.]*$"
                serverless: {type: boolean, default: true}
                slots: {type: integer, minimum: 1, maximum: 16384, description: A power of two. Used at creation only.}
                log: {type: string, maxLength: 6, enum: [binlog, raft], description: Replication of a classic table. Used at creation only.}
                replicas: {type: integer, minimum: 1}
                acks: {type: string, pattern: "^([0-9]|majority)$"}
                crossSlot: {type: string, enum: [atomic, refuse, serve]}
                compute: {type: string, enum: [auto, shared, dedicated], description: Only for a serverless table of the default tenant.}
                readConsistency: {type: string, enum: [strong, session, eventual]}
                suspendAfter: {type: string, maxLength: 32, description: "Idle time such as 5m, or never."}
                retention: {type: string, maxLength: 32, description: "How far back a branch can start, such as 7d."}
                scaling:
                  description: The autoscaler's bounds.
                  type: object
                  properties:
                    min:
                      type: object
                      properties:
                        units: {type: number, minimum: 0}
                        readers: {type: integer, minimum: 0}
                        writers: {type: integer, minimum: 1}
                    max:
                      type: object
                      properties:
                        units: {type: number, minimum: 0}
                        readers: {type: integer, minimum: 0}
                        writers: {type: integer, minimum: 1}
                limits:
                  description: 0 removes a limit.
                  type: object
                  properties:
                    requestUnitsPerSecond: {type: integer, minimum: 0}
                    burstRequestUnits: {type: integer, minimum: 0}
                    connections: {type: integer, minimum: 0}
                    storedBytes: {type: integer, minimum: 0}
                passwordSecretRef:
                  description: The Secret in this namespace that holds the password.
                  type: object
                  required: [name]
                  properties:
                    name: {type: string, maxLength: 253, pattern: "^[a-z0-9][-a-z0-9.]*$"}
                    key: {type: string, maxLength: 253, default: password}
                adopt:
                  description: Manage a table of this name that already exists.
                  type: boolean
                deletionPolicy:
                  description: What deleting this resource does to the table. Delete cannot be undone.
                  type: string
                  enum: [Retain, Delete]
                  default: Retain
            status:
              type: object
              properties:
                id: {type: integer}
                createdAt: {type: string}
                state: {type: string}
                database: {type: integer, description: The number for SELECT.}
                creating: {type: boolean, description: The manager has begun to create the table.}
                appliedVersion: {type: string, description: The last applied generation and a hash of the resulting values.}
                passwordVersion: {type: string, description: The version of the Secret that was last applied.}
                observedGeneration: {type: integer}
                conditions:
                  type: array
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string}
                      reason: {type: string}
                      message: {type: string}
                      lastTransitionTime: {type: string, format: date-time}
                      observedGeneration: {type: integer}
