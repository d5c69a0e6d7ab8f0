// Refuses what only the demo can't do, before there is a card, and says where it works.

import { verbs } from "../src/commands/index.ts";
import { isJsonObject, type Json } from "../src/core/json/json.ts";
import { findDatabase } from "../src/core/ports/databases.ts";
import type { Ports } from "../src/core/ports/index.ts";
import type { Draft } from "../src/core/records/plan.ts";
import { findPodCommand } from "../src/core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse } from "../src/core/refusal.ts";
import type { AnyAction } from "../src/core/verbs/action.ts";
import type { Verbs } from "../src/dispatch/resolve/parsed.ts";
import type { ObjectAccess } from "./cluster/objects.ts";
import { playCommand } from "./cluster/pods/commands.ts";
import { isDemoDatabase } from "./database/section.ts";

/** How each such refusal begins. */
export const demoCannot = "The demo can't";

/** The built-in verbs. Each change that the fakes would let fail after its approval is refused instead. */
export function verbsWithinLimits(objects: ObjectAccess): Verbs {
  return new Map([...verbs].map(([name, verb]) => [name, withLimits(verb, objects)]));
}

function withLimits(verb: AnyAction, objects: ObjectAccess): AnyAction {
  const { observe, decide } = verb;
  if (observe === undefined || decide === undefined) return verb;

  return {
    ...verb,
    observe: async (ports, args, context) => checkSavedRows(verb, args as Json, ports) ?? observe(ports, args, context),
    decide(facts, args, context) {
      const draft = decide(facts, args, context);
      return isRefusal(draft) ? draft : (checkPodCommand(draft, objects) ?? draft);
    },
  };
}

function checkSavedRows({ name }: AnyAction, args: Json, { systems }: Partial<Ports>): Refusal | null {
  if (name !== "sql" || !isJsonObject(args) || (args.undo ?? args.savedRows) === undefined) return null;
  const database = systems && findDatabase(systems, String(args.database));
  if (database === undefined || isRefusal(database) || !isDemoDatabase(database.entry)) return null;
  return refuse(
    "sql-refused",
    `${demoCannot} undo SQL or show saved rows: saving them takes a second session, and its database has only one.`,
    "It works on a PostgreSQL server.",
  );
}

/** Playing a command changes nothing, so it can be tried. */
function checkPodCommand({ changes }: Draft, objects: ObjectAccess): Refusal | null {
  const asked = findPodCommand(changes);
  if (asked === null) return null;

  const { unplayed } = playCommand({
    namespace: asked.workload.namespace ?? "",
    pod: asked.workload.name,
    container: {},
    command: asked.command,
    stdin: asked.script,
    hasService: (namespace, name) => objects.get({ kind: "Service", namespace, name }) !== undefined,
  });
  if (unplayed === undefined) return null;
  return refuse(
    "cluster-rejects",
    `${demoCannot} run ${unplayed}: no process runs in its sample pods, and it plays only a few commands.`,
    "It works on a real cluster. Here, try `/ops exec cart -- nslookup payments`",
  );
}
