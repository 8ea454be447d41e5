apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: tenants.pika.io
spec:
  group: pika.io
  scope: Namespaced
  names: {kind: Tenant, singular: tenant, plural: tenants, categories: [pika]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Tables, type: integer, jsonPath: .status.tables}
        - {name: State, type: string, jsonPath: .status.state}
        - {name: Ready, type: string, jsonPath: ".status.conditions[0].status"}
        - {name: Reason, type: string, jsonPath: ".status.conditions[0].reason"}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A tenant of the Pika cluster in this namespace.
          type: object
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z][-a-z0-9]{0,62}$') && self.metadata.name != 'default'
              message: a tenant's name is a DNS label that starts with a letter, and not default
          properties:
            spec:
              description: A field that is left out or removed keeps its current value in the cluster.
              type: object
              default: {}
              properties:
                limits:
                  description: 0 removes a limit.
                  type: object
                  properties:
                    requestUnitsPerSecond: {type: integer, minimum: 0}
                    burstRequestUnits: {type: integer, minimum: 0}
                    connections: {type: integer, minimum: 0}
                    storedBytes: {type: integer, minimum: 0}
                    tables: {type: integer, minimum: 0}
                    monthlyRequestUnits: {type: integer, minimum: 0}
                    spendLimitCents: {type: integer, minimum: 0}
                compute: {type: string, enum: [auto, shared, dedicated], description: Whether it shares compute pods with other tenants.}
                allowList:
                  description: Networks from which clients may log in, such as 192.0.2.0/24. Empty allows all.
                  type: array
                  maxItems: 64
                  items: {type: string, maxLength: 64}
                passwordSecretRef:
                  description: The Secret in this namespace that holds the password.
                  type: object
                  required: [name]
                  properties:
                    name: {type: string, maxLength: 253, pattern: "^[a-z0-9][-a-z0-9.]*$"}
                    key: {type: string, maxLength: 253, default: password}
                adopt:
                  description: Manage a tenant of this name that already exists.
                  type: boolean
                deletionPolicy:
                  description: What deleting this resource does to the tenant. Delete cannot be undone.
                  type: string
                  enum: [Retain, Delete]
                  default: Retain
            status:
              type: object
              properties:
                id: {type: integer}
                createdAt: {type: string}
                state: {type: string}
                tables: {type: integer}
                creating: {type: boolean, description: The manager has begun to create the tenant.}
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
