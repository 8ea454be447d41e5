apiVersion: v2
name: pika
description: Pika Serverless, a Redis-compatible database with elastic compute
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.29.0-0"
