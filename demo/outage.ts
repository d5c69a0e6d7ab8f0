// Computes when the sample shop's checkout was broken: from its bad release until the last such pod was gone.

import { asNumber, asObjects, asString, at } from "./cluster/json.ts";
import type { ObjectAccess } from "./cluster/objects.ts";
import { queryWorkers } from "./cluster/seed/query-cluster.ts";
import { BROKEN_CHECKOUT } from "./cluster/seed/shop.ts";
import { galleryPercent } from "./cluster/seed/storefront.ts";
import type { FakeSystemCall } from "./fakes/system/fake.ts";

/** Everything about the sample cluster that the fake systems' answers depend on. */
export function scenarioOf(objects: ObjectAccess): FakeSystemCall["trouble"] {
  const trouble = outageIn(objects);
  return trouble && { ...trouble, queryWorkers: queryWorkers(objects), galleryPercent: galleryPercent(objects) };
}

export function outageIn(objects: ObjectAccess): FakeSystemCall["trouble"] {
  const broken = objects
    .list("ReplicaSet", "shop")
    .find((set) => at(set, "spec", "template", "spec", "containers", 0, "image") === BROKEN_CHECKOUT);
  if (broken === undefined) return undefined;
  const { creationTimestamp = "", managedFields } = broken.metadata;
  const changed = asObjects(managedFields).map(({ time }) => Date.parse(asString(time)));
  const isGone = asNumber(at(broken, "status", "replicas")) === 0;
  return { fromMs: Date.parse(creationTimestamp), untilMs: isGone ? Math.max(...changed) : null };
}
