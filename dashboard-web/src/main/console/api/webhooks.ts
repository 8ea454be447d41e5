/** Types for the webhooks of alerts. The OpenAPI document describes the fields. */

export type WebhookFormat = 'alertmanager' | 'slack';

export interface Webhook {
  name: string;
  origin: string;
  format: WebhookFormat;
  tenant?: string;
  deliveredAt?: string;
  error?: string;
  secret?: string;
}
