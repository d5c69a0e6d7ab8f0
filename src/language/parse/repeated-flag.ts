// Refuses a flag that takes one value and got several, and offers the command with each of them.

import { retypePart, usagePart } from "../../core/hint.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { commandText } from "../../dispatch/resolve/command-text.ts";
import { isBuiltInKind } from "../../dispatch/resolve/kind-names.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { readTarget } from "../../dispatch/resolve/target.ts";
import { hasValidArgs } from "./positional-args.ts";
import type { Flags } from "./read-flags.ts";

/** `first` has the first value of each flag. */
export function checkRepeatedFlags(first: Parsed, repeated: Flags["repeated"]): Refusal | null {
  if (repeated.length === 0) return checkScopeConflict(first);
  const last = repeated.reduce(withValue, first);
  const commands = [first, last]
    .filter(({ action, typed }) => hasValidArgs(action, typed))
    .map((item) => commandText(item.action, item.typed, { ...item, place: item }))
    .filter((command) => !command.includes("`"));
  const names = [...new Set(repeated.map(({ name }) => `--${name}`))];
  const verb = first.action.name;
  return refuse(
    "bad-argument",
    `${names.join(" and ")} ${names.length === 1 ? "is" : "are"} given more than once, and ${verb} takes only one value.`,
    commands.length === 0 ? ["Keep one.", usagePart(`help ${verb}`)] : retypePart(...new Set(commands)),
  );
}

function withValue(parsed: Parsed, { key, name, value }: Flags["repeated"][number]): Parsed {
  if (key !== null) return { ...parsed, typed: { ...parsed.typed, [key]: value } };
  return name === "cluster" ? { ...parsed, cluster: value } : { ...parsed, namespace: value };
}

/** A target's own cluster and namespace would win over `--cluster` and `-n`. */
function checkScopeConflict(parsed: Parsed): Refusal | null {
  const { action, typed } = parsed;
  const text = action.params.target?.place === "target" ? (typed.target ?? "") : "";
  const parts = text === "" || (parsed.cluster ?? parsed.namespace) === null ? null : readTarget(text, isBuiltInKind);
  if (parts === null || isRefusal(parts)) return null;
  // With -n, the first of two parts is a kind.
  const inTarget = { cluster: parts.cluster, namespace: parts.kind === null ? null : parts.namespace };
  const flag = (["cluster", "namespace"] as const).find(
    (name) => inTarget[name] !== null && parsed[name] !== null && inTarget[name] !== parsed[name],
  );
  if (flag === undefined) return null;
  const place = { cluster: parsed.cluster, namespace: parsed.namespace, [flag]: null };
  return refuse(
    "bad-argument",
    `The target names the ${flag} ${inTarget[flag]}, and --${flag} names ${parsed[flag]}.`,
    `For ${inTarget[flag]}, type \`/ops ${commandText(action, typed, { ...parsed, place })}\``,
  );
}
