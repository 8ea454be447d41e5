# A tenant and a table for a cluster that the Helm chart installed (docs/kubernetes.md).
# Create the password first: kubectl create secret generic acme --from-literal=password=...
apiVersion: pika.io/v1alpha1
kind: Tenant
metadata:
  name: acme
spec:
  passwordSecretRef: {name: acme}
  limits: {tables: 20, storedBytes: 10737418240}
---
apiVersion: pika.io/v1alpha1
kind: Table
metadata:
  name: shop
spec:
  tenant: acme
  suspendAfter: 10m
