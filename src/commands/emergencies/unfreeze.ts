// `unfreeze`: ends a freeze that a person set, before its end time.

import { draft } from "../../changes/drafts/change.ts";
import type { Json } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { Ports } from "../../core/ports/index.ts";
import {
  formatFreezeScope,
  formatFrozenScope,
  formatFrozenWorkload,
  type StoredFreeze,
} from "../../core/records/freezes.ts";
import { type Invocation, settingChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { checkNoOverlap, findPlaceFreeze } from "./restrictions/frozen-place.ts";
import { findWorkloadFreeze } from "./restrictions/frozen-workload.ts";

interface Facts {
  readonly found: StoredFreeze | null;
  readonly known: readonly string[];
  readonly configured: boolean;
  /** The freeze is of a workload that the requester may not read. */
  readonly isHidden?: boolean;
}

export const unfreeze = defineChange({
  name: "unfreeze",
  intent: "unfreeze",
  usableBy: [],
  stops: false,
  schema: 1,
  summary: "End a freeze early",
  examples: ["unfreeze fz-4k7m because the migration is done", "unfreeze deploy/checkout"],
  params: {
    name: parsedWord(
      { usage: "NAME", summary: "the freeze's name, such as fz-4k7m, or its place or workload", hasExample: true },
      (text) => text,
    ),
  },
  needs: ["freezes", "clock", "clusters"],
  observe: async ({ freezes, clock, clusters }, args, { person, approved }): Promise<Facts | Refusal> => {
    const storedFreezes = await freezes.set();
    if (isRefusal(storedFreezes)) return storedFreezes;
    // The workload may have another freeze by now, which nobody has agreed to end.
    const name = settingChanges(approved ?? [])[0]?.item ?? args.name;
    const named = storedFreezes.find((freeze) => freeze.name === name) ?? null;
    const all = named === null ? await freezes.overview(clock.now()) : [];
    const configured = !isRefusal(all) && all.some((freeze) => freeze.name === args.name && freeze.by === null);
    const current = storedFreezes.filter(({ until }) => until > clock.now());
    const mayBeSubject = named === null && !configured && approved === undefined;
    const found = mayBeSubject ? await findBySubject({ freezes, clusters }, current, { name, person }) : named;
    if (isRefusal(found)) return found;
    const isHidden = found !== null && !(await freezes.maySee(person, found));
    return { found, known: storedFreezes.map((freeze) => freeze.name), configured, isHidden };
  },
  decide: ({ found, known, configured, isHidden }, args) => {
    if (found === null) return refuseUnknownFreeze(args.name, { known, configured });
    // The risk is in the digest, so its words must not depend on what the requester may read.
    const what = found.workload ? `one workload in ${formatFreezeScope(found.scope)}` : formatFrozenScope(found);
    return draft({
      title: isHidden
        ? `End the freeze of ${what} (${found.name}, set by ${found.by.name})`
        : `End the freeze of ${formatFrozenScope(found)} (${found.name}, set by ${found.by.name}: ${found.reason})`,
      ...(found.name !== args.name && { decidedAs: { verb: "unfreeze", args: { name: found.name } } }),
      changes: [
        { kind: "setting", setting: "freezes", item: found.name, before: found as unknown as Json, after: null },
      ],
      goals: [{ kind: "setting", setting: "freezes", item: found.name, value: false }],
      undo:
        found.window !== undefined || isHidden
          ? { kind: "none", because: isHidden ? "you may not read the workload." : "open a new window." }
          : { kind: "command", invocation: refreezeCommand(found), says: "Freeze it again, until the same time" },
      risks: [
        {
          kind: "resumes-changes",
          level: "medium",
          says: `Changes to ${what} are allowed again. Approved requests that wait for this start at once.`,
          object: "",
        },
      ],
    });
  },
});

/** As for `freeze`, a word means a place before it means a workload. */
async function findBySubject(
  ports: Pick<Ports, "freezes" | "clusters">,
  current: readonly StoredFreeze[],
  typed: { readonly name: string; readonly person: Person },
): Promise<StoredFreeze | Refusal | null> {
  const found = findPlaceFreeze(current, typed.name) ?? (await findWorkloadFreeze(ports, current, typed));
  if (found !== null) return found;

  const ofClusters = ports.clusters.all().flatMap(({ name, environment }) => [name, environment]);
  return checkNoOverlap(current, typed.name, [...ofClusters, ...ports.freezes.databaseEnvironments()]);
}

function refuseUnknownFreeze(name: string, facts: Pick<Facts, "known" | "configured">): Refusal {
  if (facts.configured)
    return withWrongValue(
      name,
      refuse(
        "no-such-freeze",
        `“${name}” is a freeze from the policy, so no command can end it.`,
        "Wait for its end (`/ops freezes`), or change the policy.",
      ),
    );
  const suggestions = nearest(name, facts.known);
  const hint =
    suggestions.length > 0
      ? `Did you mean ${orCommands(suggestions.map((candidate) => `unfreeze ${candidate}`))}?`
      : "List them: `/ops freezes`";
  return withWrongValue(name, {
    ...refuse("no-such-freeze", `There is no freeze “${name}”. Maybe it has ended.`, hint),
    cause: "no-such-name",
  });
}

/** Returns the command that would set the freeze again. */
function refreezeCommand({ name, scope, workload, until }: StoredFreeze): Invocation {
  const environmentsAndClusters = [...scope.environments, ...scope.clusters];
  const places = environmentsAndClusters.length === 0 ? ["everything"] : environmentsAndClusters;
  const scopeWords =
    scope.namespaces.length === 0 ? places : places.flatMap((place) => scope.namespaces.map((ns) => `${place}/${ns}`));
  return {
    verb: "freeze",
    args: {
      scope: workload === undefined ? scopeWords.join(" ") : formatFrozenWorkload(scope, workload),
      until: new Date(until).toISOString(),
      ...(scope.verbs.length === 0 ? {} : { verbs: scope.verbs.join(",") }),
      ...(scope.kinds.length === 0 ? {} : { kinds: scope.kinds.join(",") }),
      name,
    },
  };
}
