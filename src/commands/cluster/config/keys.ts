// Checks the keys and values of `set config` against their ConfigMap, and names them for people.

import { at, mapAt } from "../../../core/json/json.ts";
import { withoutHash } from "../../../core/kube/generated-name.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Edit } from "../../../core/records/edit.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse, refuseValue, withDetail } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { counted } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { KeyValue } from "../../../core/verbs/key-values.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { plainKey } from "./in-files.ts";

/** Source: k8s.io/apimachinery pkg/util/validation (IsConfigMapKey). */
export function checkKey(key: string): Refusal | null {
  if (/^(?!\.$|\.\.)[\w.-]{1,253}$/.test(key)) return null;
  return refuseValue(
    oneLine(key, 80),
    `“${oneLine(key, 80)}” can't be a key of a ConfigMap.`,
    "A key has up to 253 letters, digits, dashes, underscores and dots, and does not begin with two dots.",
  );
}

export function checkNotBinary({ object, ref }: Live, { key }: KeyValue): Refusal | null {
  if (at(object, "binaryData", key) === undefined) return null;
  const message = `${key} is in the binaryData of ${fullName(ref)}, and set config changes only text.`;
  return refuse("bad-argument", message, "Send the whole ConfigMap with `/ops apply`");
}

/** A generator makes a new ConfigMap for new values, so its edits are still offered to the owner. */
export function checkImmutable({ object, ref }: Live, { edits }: Draft, { declared }: CommandContext): Refusal | null {
  const isGenerated = withoutHash(ref.name) !== ref.name;
  if (object.immutable !== true || (isGenerated && declared !== undefined)) return null;
  const refusal = refuse(
    "unsupported-strategy",
    `${fullName(ref)} is immutable, so Kubernetes lets nobody change its values.`,
    "Create a ConfigMap with another name, and point its users to that one: `/ops apply`",
  );
  return isGenerated && edits !== undefined ? withDetail({ kind: "edits", edits }, refusal) : refusal;
}

/** A new key that differs from a present one only in case or in its separators is often a slip. */
export function formatSlips({ object }: Live, pairs: readonly KeyValue[]): readonly string[] {
  const keys = Object.keys(mapAt(object, "data"));
  return pairs.flatMap(({ key, value }) => {
    const similar = keys.includes(key) ? undefined : keys.find((other) => plainKey(other) === plainKey(key));
    if (similar === undefined) return [];
    return [`${value === null ? `There is no key ${key}` : `${key} is a new key`}. ${similar} stays as it is.`];
  });
}

/** These map people to rights in EKS and in Argo CD. */
const rightsMaps = ["aws-auth", "argocd-rbac-cm"];

/** The risk is marked as catalogued, so it can only make a decision stricter than that of the same `apply`. */
export function controlRisks({ ref }: Live): readonly RiskFact[] {
  if (!rightsMaps.includes(ref.name)) return [];
  const says = `ConfigMap ${ref.name} decides who has which rights.`;
  return [{ kind: "rbac-change", level: "high", says, object: fullName(ref), catalogued: true }];
}

export const editedKey = ({ path }: Pick<Edit, "path">): string => String(path.at(-1));

const listKeys = (edits: readonly Edit[]): string =>
  edits.length > 3 ? counted(edits.length, "key") : edits.map(editedKey).join(", ");

/** It names no value, since an old one may be a secret. */
export const formatRestoring = (edits: readonly Edit[]): string => `Restore ${listKeys(edits)}`;

export function formatSetting(edits: readonly Edit[]): string {
  const removed = edits.filter(({ after }) => after === undefined);
  const set = edits.filter(({ after }) => after !== undefined);
  const value = String(set[0]?.after);
  const isShort = set.length === 1 && /^\S.{0,59}$/.test(value);
  const setClause = `Set ${listKeys(set)}${isShort ? ` to ${visible(value)}` : ""}`;
  if (removed.length === 0) return setClause;
  return set.length === 0 ? `Remove ${listKeys(removed)}` : `${setClause} and remove ${listKeys(removed)}`;
}
