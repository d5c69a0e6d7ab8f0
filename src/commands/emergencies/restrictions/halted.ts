// Defines the `agents` parameter of `halt` and `unhalt`, and reads which halts are active.

import type { Ports } from "../../../core/ports/index.ts";
import type { Halt } from "../../../core/records/halt.ts";
import { refuse } from "../../../core/refusal.ts";
import { optionalParsedWord, type Param } from "../../../core/verbs/params.ts";

/** Matches only as the single word before `because`: a person who types `halt agents are looping` may mean everything. */
export function agentsParam(summary: string): Param<"agents" | undefined> {
  const read = (text: string) =>
    /^agents?$/i.test(text) ? "agents" : refuse("bad-argument", `“${text}” is not “agents”.`, "Leave it out.");
  return { ...optionalParsedWord<"agents">({ usage: "agents", summary }, read), isAlone: true };
}

export interface Halts {
  readonly halted: Halt | null;
  readonly agents: Halt | null;
}

export async function readHalts({ requests }: Pick<Ports, "requests">): Promise<Halts> {
  return { halted: await requests.halted("halted"), agents: await requests.halted("agents-halted") };
}
