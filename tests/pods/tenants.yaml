apiVersion: pika.io/v1alpha1
kind: Tenant
metadata: {name: shared}
spec: {compute: shared, passwordSecretRef: {name: tenants, key: password}}
---
apiVersion: pika.io/v1alpha1
kind: Tenant
metadata: {name: dedicated}
spec: {compute: dedicated, passwordSecretRef: {name: tenants, key: password}}
