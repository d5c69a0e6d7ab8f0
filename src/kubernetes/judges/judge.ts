// The interface of a judge, which reads from an object's status whether its controller carried out a plan.
import type { JsonObject } from "../../core/json/json.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import type { JobStatus } from "../job-status.ts";

export interface Judge {
  /** Stored plans name it, so it never changes. */
  readonly name: string;
  /** A status from before the write is `running`: a controller that is gone must never look like success. */
  readonly read: (object: JsonObject, expected: JsonObject) => JobStatus & Pick<Progress, "waitLimit">;
}
