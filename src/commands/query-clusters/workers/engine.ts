// Matches a workload to its query engine, and reads the engine's load if the person may see it.

import { trackWait } from "../../../core/async/waiting.ts";
import { type Locator, resourceName } from "../../../core/kube/kube.ts";
import type { Person } from "../../../core/person.ts";
import type { Load } from "../../../core/ports/query-engine.ts";
import type { PolicyView } from "../../../core/ports/requests.ts";
import type { EngineServer } from "../../../core/ports/systems.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";

/** The load, or a sentence that says why it is unknown. */
export type LoadOrReason = Load | string;

export function isEngineWorkload({ cluster, engine: { workers } }: EngineServer, object: Locator): boolean {
  const isSameNamespace = cluster === object.cluster && workers.namespace === object.namespace;
  return isSameNamespace && workers.name === object.name && workers.resource === resourceName(object);
}

/** The engine is queried only for people who may use `queries` there. */
export async function readEngineLoad(policy: PolicyView, server: EngineServer, person: Person): Promise<LoadOrReason> {
  const { name: instance, cluster, engine } = server;
  const question = await policy.simulate(
    { verb: "queries", target: { kind: "cluster", cluster }, args: { instance, cluster }, gains: null },
    person,
  );
  const decision = isRefusal(question) ? question : await policy.decide(question);
  if (isRefusal(decision) || decision.kind !== "allow")
    return `Load and queue are not shown: no rule lets ${person.name} read the system query-engine.`;
  const load = await trackWait(engine.product, engine.load());
  return isRefusal(load) ? `Load and queue are unknown. ${load.message}` : load;
}

export const queriesText = (count: number): string => counted(count, "query", "queries");
