// Types for a runbook in the configuration: its parameters, and steps whose texts may hold `{{name}}`.

import type { GroupName } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import type { RiskKind } from "../policy/risk.ts";

export interface Runbook {
  readonly name: string;
  readonly title: string;
  /** The authors' own version label. Approvals use the digest. */
  readonly version: string;
  /** The digest of its whole meaning. */
  readonly digest: Digest;
  /** The account, from `accounts`, that clusters see. */
  readonly account: string;
  /** The default cluster and namespace, for steps that name none. */
  readonly cluster: string | null;
  readonly namespace: string | null;
  readonly parameters: readonly Parameter[];
  readonly steps: readonly RunbookStep[];
  /** These steps run after the others, whatever their outcome. */
  readonly finally: readonly RunbookStep[];
  /** For a restore: how much data may be lost, and how long it may take. */
  readonly objectives: Objectives;
}

export interface Objectives {
  readonly rpoMs?: number;
  readonly rtoMs?: number;
}

export type ParameterValue = string | number | boolean;

/** One property of the runbook's JSON Schema. Without a default it is required. */
export interface Parameter {
  readonly name: string;
  readonly type: "string" | "integer" | "number" | "boolean";
  readonly title?: string;
  readonly description?: string;
  readonly default?: ParameterValue;
  readonly enum?: readonly ParameterValue[];
  /** RE2 syntax. */
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minimum?: number;
  readonly maximum?: number;
}

export interface RunbookStep {
  /** Unique within the runbook. */
  readonly name: string;
  readonly task: Task;
  /** The step that reverts this one after a failure. `undo: auto` means `undo-of` with this step's name. */
  readonly undo: Task | null;
  /** From the step's start to its end. For a wait or a metric, in addition to its planned duration. */
  readonly timeoutMs: number;
  readonly onFailure: "undo" | "stop" | "continue";
  /** Risks that it may have when it runs, besides those that it has when it is requested. */
  readonly permit: readonly RiskKind[];
  /** `CLUSTER:NAMESPACE/NAME` of a dataset: the step waits until its gate is open. */
  readonly gate?: string;
}

export type Task =
  /** A command as people type it, without the slash command. */
  | { readonly kind: "command"; readonly command: string; readonly manifest: JsonObject | null }
  /** A whole object. A Job is followed to its end. An object without a name is named after the run. */
  | { readonly kind: "create"; readonly object: JsonObject }
  | {
      readonly kind: "http";
      /** Its name under `endpoints`. */
      readonly endpoint: string;
      readonly method: string;
      readonly path: string;
      readonly body: JsonObject | null;
    }
  /** The undo that the plan of an earlier step named. */
  | { readonly kind: "undo-of"; readonly step: string }
  | Pause;

/** Steps that change nothing. */
export type Pause =
  | { readonly kind: "wait"; readonly forMs: number }
  | {
      readonly kind: "metric";
      readonly query: string;
      /** Every series must stay between `min` and `max`. */
      readonly min: number | null;
      readonly max: number | null;
      readonly forMs: number;
      /** The Prometheus server to use, if there are several. */
      readonly instance: string | null;
    }
  | { readonly kind: "confirm"; readonly question: string }
  | { readonly kind: "approval"; readonly count: number; readonly from: readonly GroupName[] };
