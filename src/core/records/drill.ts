// A drill: an incident for practice, about a fault that the bot makes and undoes.
import type { RequestId } from "../ids.ts";

export const drillVerb = "drill start";

export const drillStages = ["acknowledge", "diagnose", "mitigate", "recover"] as const;
export type DrillStage = (typeof drillStages)[number];

export interface DrillsConfig {
  readonly defaultForMs: number;
  readonly maxForMs: number;
  readonly targets: Readonly<Record<`${DrillStage}Ms`, number>>;
}

export interface PlannedDrill {
  /** Of its incident. */
  readonly title: string;
}

export interface Drill {
  readonly request: RequestId;
  readonly endsAt: number;
  /** As they were when it began. */
  readonly targets: DrillsConfig["targets"];
  /** When somebody first requested a change of the service in the drill's channel. */
  readonly diagnosedAt: number | null;
  /** When somebody else than the bot ended the fault. */
  readonly mendedAt: number | null;
  readonly recoveredAt: number | null;
  /** What became of the fault. null until the results are posted. */
  readonly result: string | null;
}
