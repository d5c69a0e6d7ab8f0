// Names `countersign ops` for a line that needs the person's own shell or files.

import type { Origin } from "../../core/ports/surface.ts";
import type { Deps } from "../../dispatch/deps.ts";

/** Returns "" where it would not work: it is a client of the agents' endpoint. */
export function terminalNote(deps: Pick<Deps, "inForce">, { surface }: Origin): string {
  if (deps.inForce().agents === null || surface === "agent") return "";
  return "To use your own shell and files, type the command in a terminal as `countersign ops LINE`.";
}
