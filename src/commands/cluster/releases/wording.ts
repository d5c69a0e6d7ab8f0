// Words the objects of a release for its cards.

import { kindTitle, type Locator } from "../../../core/kube/kube.ts";
import { formatList } from "../../../core/text/format-list.ts";

/** Approvers must see what stays before they vote, so a line names more objects than a title does. */
const maxNamed = 12;

type Named = Pick<Locator, "kind" | "name">;

export const formatObjects = (refs: readonly Named[]): string =>
  formatList(
    refs.map(({ kind, name }) => `${kindTitle(kind)} ${name}`),
    maxNamed,
  );

/** One line for each reason: "Stays, as it may hold data: Secret db." */
export function formatKept(
  kept: readonly { readonly ref: Named; readonly why: string }[],
  lead: string,
): readonly string[] {
  return [...Map.groupBy(kept, ({ why }) => why)].map(
    ([why, some]) => `${lead}, as ${why}: ${formatObjects(some.map(({ ref }) => ref))}.`,
  );
}
