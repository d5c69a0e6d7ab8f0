// Sends another tool's line where that tool would have sent it, by the person's current context, and says so.
// The bot's own defaults are different: its default cluster, and the only object of that name in any namespace.

import type { LocalContext } from "../../../core/ports/terminal.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Parsed } from "../../../dispatch/api/arguments.ts";

export interface Placed {
  readonly withPlace: (parsed: Parsed) => Parsed;
  readonly notes: readonly string[];
}

type Place = Partial<Record<"cluster" | "namespace", string>>;

interface Facts {
  readonly clusters: readonly string[];
  /** The line is a change, or reads the object that `edit` will change. */
  readonly isChange: boolean;
}

export function placeLine(
  parsed: Parsed,
  context: LocalContext | null,
  { clusters, isChange }: Facts,
): Placed | Refusal {
  const isFullName = parsed.typed.target?.includes(":") === true;
  if (context === null || isFullName) return { withPlace: (same) => same, notes: [] };

  const named = parsed.cluster ?? parsed.typed.cluster;
  const isUnknown = named === undefined && !clusters.includes(context.name);
  if (isUnknown && isChange && clusters.length > 1)
    return refuse(
      "ambiguous-target",
      `Your current context, “${context.name}”, is not the name of one of the bot's clusters.`,
      `Add ${clusters.map((name) => `--cluster ${name}`).join(" or ")}`,
    );

  const place: Place = {};
  const notes: string[] = [];
  if (isUnknown)
    notes.push(
      `The bot has no cluster named “${context.name}”, like your current context. It has ${clusters.join(", ")}.`,
    );
  else if (named === undefined) place.cluster = context.name;

  const lacksNamespace = (parsed.namespace ?? parsed.typed.namespace ?? parsed.typed.allNamespaces) === undefined;
  if (lacksNamespace && context.namespace !== null) place.namespace = context.namespace;
  else if (lacksNamespace && isChange && "target" in parsed.action.params)
    notes.push("Neither the line nor its context has a namespace, so the bot looks for the name in all of them.");

  const flags = Object.entries(place).map(([flag, name]) => `--${flag} ${name}`);
  if (flags.length > 0) notes.push(`From your kubeconfig: ${flags.join(" ")}`);
  return { withPlace: (other) => withPlace(other, place), notes };
}

/** A verb takes them as its own parameters, or else as the place of its target. */
function withPlace(parsed: Parsed, place: Place): Parsed {
  let placed = parsed;
  for (const [flag, name] of Object.entries(place)) {
    if (flag in parsed.action.params) placed = { ...placed, typed: { ...placed.typed, [flag]: name } };
    else placed = { ...placed, [flag]: name };
  }
  return placed;
}
