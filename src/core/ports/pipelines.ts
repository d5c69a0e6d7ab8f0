// The port to a CI system: workflow results for the policy, and deployments that wait for approval.
import type { CiCondition, CiResult, Commit, TriggeredBy } from "../records/ci.ts";
import type { Refusal } from "../refusal.ts";
import type { SendOutcome } from "./effects.ts";

export interface Pipelines {
  /** Queries the system each time. Returns null if the result is unknown, or the repository is not configured. */
  result(condition: CiCondition, commit: Commit | undefined): Promise<CiResult | null>;
  /** null where no environment is protected. */
  readonly gate: Gate | null;
}

export const deploymentName = ({ run, repository, environment }: WaitingDeployment): string =>
  `run ${run} of ${repository} to ${environment}`;

export interface Gate {
  readonly repositories: readonly string[];
  readonly pollEveryMs: number;
  readonly adoptWithinMs: number;
  /** Checks a delivery's signature. null: the webhook is off. */
  readonly isSigned: ((body: string, signature: string) => boolean) | null;
  /**
   * Lists the waiting deployments of one run or of all. One that can't be read is a refusal in the list, and hides no
   * others.
   */
  waiting(repository: string, run?: number): Promise<readonly (WaitingDeployment | Refusal)[]>;
  /** Sends nothing if this deployment is no longer waiting. */
  reject(deployment: WaitingDeployment, why: string): Promise<SendOutcome>;
}

export interface WaitingDeployment {
  /** The `foundBy` of its request. Another attempt, or a later job of the same run, has another key. */
  readonly key: string;
  readonly repository: string;
  readonly run: number;
  readonly environment: string;
  readonly login: string;
  /** The person whose action started this attempt, where the configuration names one. */
  readonly userId: string | null;
  readonly triggeredBy: TriggeredBy;
  /** The command that requests its approval. */
  readonly command: string;
}

export interface NamedGate extends Gate {
  readonly instance: string;
}
