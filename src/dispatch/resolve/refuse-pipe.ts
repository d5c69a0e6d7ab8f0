// Refuses a pipe after a command that has no answer to filter.

import { type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";

const whyNot: Readonly<Record<AnyAction["kind"], string>> = {
  read: "asks in a form",
  change: "is a change",
  own: "is no read",
};

export function refusePipe({ name, kind }: Pick<AnyAction, "name" | "kind">): Refusal {
  return refuse(
    "too-many-words",
    `A pipe filters the answer of a read, but ${name} ${whyNot[kind]}. Nothing was requested.`,
    "Type the command without the pipe. A | that belongs to a value goes in quotes.",
  );
}
