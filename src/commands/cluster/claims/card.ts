// Says what an expansion means: its risk, and what stays as it is in a StatefulSet.

import { typedName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { requestedSize } from "../../../kubernetes/judges/expanded.ts";
import { parseBytes } from "../../../kubernetes/quantity.ts";
import type { Claim } from "./read.ts";

const maxNamed = 5;

/** Offers the same for the next claim that is smaller, so that one card leads to the next. */
export function statefulSetParts({ statefulSet }: Claim, size: string): Pick<Draft, "highlights" | "offer"> {
  if (statefulSet === undefined) return {};
  const { name, templateSize, siblings } = statefulSet;
  const template = `The template of StatefulSet ${name} stays at ${templateSize}: a new replica gets that size.`;
  const smaller = siblings.filter(({ object }) => parseBytes(requestedSize(object)) < parseBytes(size));
  const [next] = smaller;
  if (next === undefined) return { highlights: [template] };
  const named = smaller.slice(0, maxNamed).map(({ object, ref }) => `${ref.name} (${requestedSize(object)})`);
  const more = smaller.length > maxNamed ? ` and ${smaller.length - maxNamed} more` : "";
  return {
    highlights: [template, `Its other claims stay too: ${named.join(", ")}${more}.`],
    offer: { label: `Expand ${next.ref.name} too`.slice(0, 70), command: `expand ${typedName(next.ref)} ${size}` },
  };
}
