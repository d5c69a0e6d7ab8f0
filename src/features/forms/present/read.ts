// Reads the present values for a form, as far as the person may `describe` them, and without secrets.

import { digestOf } from "../../../core/json/digest.ts";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Person } from "../../../core/person.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { FormValues } from "../../../core/ports/surface.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { isHiddenValue } from "../../../core/secrets/hidden-value.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { Present, PresentDocument, PresentEntry, PresentText } from "../../../core/verbs/present-values.ts";
import { mayRead } from "../../../dispatch/api/reads.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { fitsField, type Layout, layOut } from "./entries.ts";

type ShownValue = PresentText | PresentDocument | Layout;

export interface Shown extends Pick<Present, "choice" | "note"> {
  readonly values: ReadonlyMap<string, ShownValue>;
  /** `WHOSE.WHAT`: a digest of whose values these are, and one of the values. Hidden ones are in neither. */
  readonly token: string;
}

export interface Reading {
  readonly person: Person;
  readonly channelId: string;
  readonly action: AnyAction;
  readonly object: ObjectRef;
  readonly given: FormValues;
}

/** Returns null if the verb has no present values, or the person may not read them. */
export async function readShown(commandDeps: CommandDeps, reading: Reading): Promise<Shown | null> {
  const { person, channelId, action, object, given } = reading;
  const describe = commandDeps.deps.verbs.get("describe");
  const mayDescribe = (ref: ObjectRef): boolean =>
    mayRead(commandDeps.deps, person, { verb: "describe", places: [{ kind: "object", object: ref }] });
  if (action.present === undefined || describe === undefined || !mayDescribe(object)) return null;
  const { clusters } = commandDeps.portsFor(person, describe);
  const present = await action.present.read(clusters, object, given);
  const cluster = clusters.get(object.cluster);
  const isAllowed = !isRefusal(present) && (present.readFrom ?? []).every(mayDescribe);
  commandDeps.reads.note(person, describe.name, channelId, isAllowed ? "ok" : "refused");
  if (!isAllowed || cluster === null) return null;
  const { values: all, readFrom: _, ...others } = present;
  const fitting = Object.entries(all).filter(([, value]) => !("document" in value) || fitsField(value.document));
  const values = new Map(fitting.map(([param, value]) => [param, toShown(cluster, value)]));
  const note = values.size < Object.keys(all).length && { note: unfitNote };
  const whose = digestOf([fullName(object), present.choice?.value ?? ""]);
  const what = digestOf([...values].map(([param, value]) => [param, shownTexts(value)]));
  return { ...others, ...note, values, token: `${whose.slice(-12)}.${what.slice(-24)}` };
}

const unfitNote = "Its YAML is too long for the form, or has special characters. Type a patch of the fields to change.";

function toShown(cluster: Cluster, value: Present["values"][string]): ShownValue {
  return "entries" in value ? layOut(value.entries.map((entry) => withoutSecret(cluster, entry))) : value;
}

function withoutSecret(cluster: Cluster, entry: PresentEntry): PresentEntry {
  const { key, value } = entry;
  const isHidden = value !== null && (isHiddenValue(key, value) || cluster.hide(value) !== value);
  return isHidden ? { key, value: null, source: "hidden" } : entry;
}

function shownTexts(value: ShownValue): readonly string[] {
  if ("document" in value) return [value.document];
  return "text" in value ? [value.text] : [...value.lines, ...value.long].flatMap((entry) => [entry.key, entry.value]);
}

export const isSameSubject = (token: string, other: string): boolean => token.split(".")[0] === other.split(".")[0];
