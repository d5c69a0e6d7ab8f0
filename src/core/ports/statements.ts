// The port for the approval service: its callers, signing, account lookups and callbacks.
import type { JsonObject } from "../json/json.ts";
import type { Subject } from "../person.ts";
import type { Outcome } from "../records/statement.ts";

export interface Caller {
  readonly name: string;
  readonly tokenEnv: string;
  /** The clusters that its requests may concern. Empty: any. */
  readonly clusters: readonly string[];
  readonly requestsPerMinute: number;
  readonly maxOpen: number;
  readonly validForMs: number;
  readonly callbacks: readonly string[];
  readonly allowPrivateNetwork: boolean;
  readonly caFile?: string;
}

export interface ServiceSettings {
  readonly issuer: string;
  readonly callers: readonly Caller[];
}

export interface Statements {
  /** The public keys that verify statements. */
  jwks(purpose: "approval" | "refusal"): JsonObject;
  /** Returns the accepted settings, or null while the service is off. */
  settings(): ServiceSettings | null;
  /** A compact JWS. Only an approval is signed with the key for approvals. */
  sign(claims: JsonObject & { readonly decision: Outcome }): Promise<string>;
  /** The Slack member id that is linked with a sign-in, or null. */
  accountOf(subject: Subject): string | null;
  /** Every Slack member id that the configuration gives this GitHub login. */
  accountsOfGithub(login: string): readonly string[];
  /** Sends once. Returns null if it was accepted, otherwise the reason, without the URL. */
  callBack(
    caller: Caller,
    sent: { readonly url: string; readonly jws: string },
    signal: AbortSignal,
  ): Promise<string | null>;
}
