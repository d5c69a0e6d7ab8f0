// Reads the ConfigMap of `set config`, settles the values that it gets, and refuses the slips in them.

import { at } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { KeyValue } from "../../../core/verbs/key-values.ts";
import { type Live, readLive } from "../../../kubernetes/live/live.ts";
import { withLineEnds } from "./file.ts";
import { checkKey, checkNotBinary } from "./keys.ts";
import { checkSyntax } from "./syntax.ts";
import { readReplacedValues } from "./undo.ts";

interface Args {
  readonly target: ObjectRef;
  readonly data: readonly KeyValue[] | undefined;
  readonly fromFile: string | undefined;
  readonly undo: string | undefined;
}

interface ObservedConfigMap {
  readonly live: Live;
  readonly pairs: readonly KeyValue[];
  /** Lines for the card. */
  readonly warnings: readonly string[];
}

export async function observeConfigMap(
  { clusters, manifests, pastChanges }: Pick<Ports, "clusters" | "manifests" | "pastChanges">,
  { target, data = [], fromFile, undo }: Args,
  context: CommandContext,
): Promise<ObservedConfigMap | Refusal> {
  const mistake = checkArguments({ data, fromFile, undo });
  const live = mistake ?? (await readLive(clusters, target));
  if (isRefusal(live)) return live;
  // The return of a timed edit brings its own values.
  if (context.returning !== undefined) return { live, pairs: [], warnings: [] };
  if (undo !== undefined) {
    const pairs = await readReplacedValues(pastChanges, { request: undo, target: live.ref }, context);
    return isRefusal(pairs) ? pairs : { live, pairs, warnings: [] };
  }
  const oldValue = (key: string) => at(live.object, "data", key)?.toString();
  const pairs = data.map(({ key, value }) => ({
    key,
    value: key === fromFile && value !== null ? withLineEnds(value, oldValue(key)) : value,
  }));
  const warnings: string[] = [];
  for (const { key, value } of pairs) {
    const binary = checkNotBinary(live, { key, value });
    if (binary !== null) return binary;
    const found = value === null ? null : await checkSyntax(manifests, { key, value, old: oldValue(key) });
    if (isRefusal(found)) return found;
    if (found !== null) warnings.push(found);
  }
  return { live, pairs, warnings };
}

function checkArguments({ data = [], fromFile, undo }: Omit<Args, "target">): Refusal | null {
  if (undo !== undefined && (data.length > 0 || fromFile !== undefined))
    return withFixes(
      [{ data: null, fromFile: null }, { undo: null }],
      refuse("bad-argument", "--undo takes its keys and values from the request.", "Leave out the others."),
    );
  if (fromFile !== undefined && !data.some(({ key }) => key === fromFile))
    return (
      checkKey(fromFile) ??
      refuse("bad-argument", `No file is attached for ${fromFile}.`, `Type its value: ${fromFile}=VALUE`)
    );
  return data.map((pair) => checkKey(pair.key)).find(isRefusal) ?? null;
}
