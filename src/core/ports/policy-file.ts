// The port that reads the policy in force and the policy in the configuration file, for the policy verbs.

import type { Digest } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import type { ReplacedCluster } from "../records/cluster-identity.ts";
import type { Refusal } from "../refusal.ts";

export interface PolicyText {
  readonly digest: Digest;
  /** The sections of the file that make the policy. */
  readonly source: JsonObject;
  readonly rules: number;
}

export interface PolicyInForce extends PolicyText {
  /** When it came into force, in ms. null if that was before the bot stored this time. */
  readonly since: number | null;
  /** The stored source, if an earlier version accepted it. It lacks what the upgrade took from the file. */
  readonly earlier?: JsonObject;
}

export interface ClusterChangeText {
  readonly says: string;
  /** The freezes that end for the cluster, or may. */
  readonly freezes: readonly string[];
}

export interface PolicyFile {
  inForce(): PolicyInForce;
  /**
   * The policy of the file as it is on disk now. Refuses with `policy-unreadable` when the file cannot be read or is wrong, with
   * its errors and their lines: it is taken whole or not at all. Reading it changes nothing.
   */
  offered(): Promise<PolicyText | Refusal>;
  /** Whether a source that an earlier version planned means the same as this policy. */
  isSame(source: JsonObject, policy: PolicyText): boolean;
  /** Asks each cluster who it is, and returns the names under which another one than the accepted has answered. */
  replacedClusters(): Promise<readonly ReplacedCluster[]>;
  /** What each cluster would keep and lose if this policy and these clusters were accepted. */
  clusterChanges(policy: PolicyText, replaced: readonly ReplacedCluster[]): Promise<readonly ClusterChangeText[]>;
}
