// Summarises a plan with many objects by operation and kind. The attached diff has each object.

import { isEviction, kindTitle } from "../../core/kube/kube.ts";
import type { Piece } from "../../core/messages/message.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { operationLabel } from "../format.ts";

/** Up to this many objects are listed one by one. */
export const maxListedObjects = 20;

const namesShown = 5;

/** Deletions come first, then other changes. */
export function groupedParts(objects: readonly PreviewedChange[]): readonly Piece[] {
  const lines = (["delete", "update", "create"] as const).flatMap((operation) => {
    const alike = Map.groupBy(
      objects.filter((change) => change.operation === operation),
      (change) => `${operationLabel(change)} ${kindTitle(change.object.kind)}`,
    );
    return [...alike].map(([done, all]) => `${done.replace(/^. \w+/, `$& ${all.length}`)}: ${formatNames(all)}`);
  });
  const message = `${objects.length} objects. The attached diff has them all: read it before you approve.`;
  return [
    { kind: "code", text: lines.join("\n") },
    { kind: "text", icon: "warn", text: [message] },
  ];
}

function formatNames(all: readonly PreviewedChange[]): string {
  // The approver of a drain decides about its pods, so more of them are named.
  const max = all.some(({ call }) => isEviction(call)) ? maxListedObjects : namesShown;
  const rest = all.length - max;
  const shown = all.slice(0, max).map(({ object }) => object.name);
  return rest > 0 ? `${shown.join(", ")} and ${rest} more` : shown.join(", ");
}
