// Summarises a plan with many objects by operation and kind. The attached diff has each object.

import { isEviction, type Kind, kindTitle } from "../../core/kube/kube.ts";
import type { Piece } from "../../core/messages/message.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { secretCertainty } from "../../core/secrets/secret-names.ts";
import { plural } from "../../core/text/plural.ts";
import { operationLabel } from "../format.ts";
import { displayedObject } from "../hidden-change.ts";

/** Up to this many objects are listed one by one. */
export const maxListedObjects = 20;

const maxNamesShown = 5;

export function groupedParts(objects: readonly PreviewedChange[]): readonly Piece[] {
  const message = `${objects.length} objects. The attached diff has them all.`;
  return [groupedCode(objects), { kind: "text", icon: "warn", text: [message] }];
}

/** Deletions come first, then other changes. */
export function groupedCode(objects: readonly PreviewedChange[]): Piece {
  const lines = (["delete", "update", "create"] as const).flatMap((operation) => {
    const groups = Map.groupBy(
      objects.filter((change) => change.operation === operation),
      (change) => `${operationLabel(change)} ${kindTitle(change.object.kind)}`,
    );
    return [...groups.values()].flatMap((changes) => {
      const [first] = changes;
      if (first === undefined) return [];
      return `${operationLabel(first)} ${countKind(changes.length, first.object.kind)}: ${formatNames(changes)}`;
    });
  });
  return { kind: "code", text: lines.join("\n") };
}

function countKind(count: number, kind: Kind): string {
  const noun = plural(count, kind.kind);
  // The plural of some kinds, such as Endpoints, follows no rule.
  const isRegular = count === 1 || noun.toLowerCase() === kind.resource;
  // A name right after “Secret:” would be taken for a secret's value, and redacted.
  const keepsNames = secretCertainty(kind.kind) === "never" && secretCertainty(noun) === "never";
  return isRegular && keepsNames
    ? `${count} ${kindTitle({ ...kind, kind: noun })}`
    : `${count} ${kindTitle(kind)} ${plural(count, "object")}`;
}

function formatNames(changes: readonly PreviewedChange[]): string {
  // The approver of a drain decides about its pods, so more of them are named.
  const max = changes.some(({ call }) => isEviction(call)) ? maxListedObjects : maxNamesShown;
  const rest = changes.length - max;
  const shown = changes.slice(0, max).map((change) => displayedObject(change).name);
  return rest > 0 ? `${shown.join(", ")} and ${rest} more` : shown.join(", ");
}
