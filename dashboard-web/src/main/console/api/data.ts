/** Types for a table's data and its connection details. The OpenAPI document describes the fields. */

/** A bigint stands for an integer that a number cannot hold. */
export type Value = string | number | bigint | null | Value[];

export type Result = { result: Value } | { error: string };

export interface Commands {
  commands: string[][];
  base64: true;
  transaction?: boolean;
  asOf?: string;
}

export interface Endpoint {
  host: string;
  port: number;
  tls: boolean;
  url: string;
  httpUrl?: string;
  /** `databases`: a token reaches all of the tenant's databases 0 to 15. */
  tokenScope?: 'table' | 'databases';
}

export interface AccessToken extends Endpoint {
  name: string;
  password: string;
  token: string;
}

export interface TestBranch extends AccessToken {
  expiresAt: string;
}
