// Detects that a pod's image pull secrets do not exist.
import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Evidence } from "./finding.ts";
import { type Named, nameOf } from "./named.ts";
import { namedIn } from "./pod-groups.ts";
import type { World } from "./world.ts";

/** The kubelet's event, which also people who may not read Secrets can see. */
const notRetrieved = /^Unable to retrieve some image pull secrets \(([^)]+)\)/;

export interface MissingSecret {
  readonly object: Named;
  readonly evidence: readonly Evidence[];
}

/** null where one of the pod's pull secrets is there, or none is named: then the registry refuses for another reason. */
export function missingPullSecret(world: World, pod: KubeObject): MissingSecret | null {
  const named = listAt(pod, "spec", "imagePullSecrets").map((one) => namedIn(pod, "Secret", textAt(one, "name")));
  const told = world.events(nameOf(pod)).map((event) => textAt(event, "message"));
  const said = told.find((text) => notRetrieved.test(text)) ?? "";
  const missed = notRetrieved.exec(said)?.[1]?.split(/,\s*/) ?? [];
  const isMissing = (one: Named): boolean =>
    world.isAbsent(one) || (missed.includes(one.name) && world.get(one) === undefined);
  const [object] = named;
  if (object === undefined || !named.every(isMissing)) return null;
  const looked = { says: `Secret ${object.name} was looked for and is not there.`, weight: 10 };
  return {
    object,
    evidence: [...(said === "" ? [] : [{ says: said, weight: 5 }]), ...(world.isAbsent(object) ? [looked] : [])],
  };
}
