// The flags `--from`, `--keys` and `--prefix`, and the keys of the ConfigMaps and Secrets that variables come from.

import { mapAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Ports } from "../../../core/ports/index.ts";
import {
  isRefusal,
  type Refusal,
  refuse,
  refuseForbidden,
  refuseValue,
  withCorrection,
} from "../../../core/refusal.ts";
import { parsedFlag, parsedListFlag } from "../../../core/verbs/params.ts";
import { formatSource, type Source } from "../../../kubernetes/env/env-from.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";

/** An earlier state of the workload: a revision, or what a request replaced. */
export interface Earlier {
  readonly kind: "revision" | "request";
  readonly name: string;
}

export type From = Source | Earlier;

export const isEarlier = (from: From | undefined): from is Earlier =>
  from?.kind === "revision" || from?.kind === "request";

function readFrom(text: string): From | Refusal {
  const [, word = "", name = ""] = /^(\w+)\/([a-z\d][a-z\d.-]{0,252})$/i.exec(text) ?? [];
  if (/^secrets?$/i.test(word)) return { kind: "Secret", name };
  if (/^(?:configmaps?|cm)$/i.test(word)) return { kind: "ConfigMap", name };
  if (/^revision$/i.test(word) && /^[1-9]\d{0,8}$/.test(name)) return { kind: "revision", name };
  if (/^request$/i.test(word)) return { kind: "request", name };
  const hint = "It takes secret/NAME, configmap/NAME, revision/NUMBER or request/ID.";
  return refuse("bad-argument", `--from does not take “${text}”.`, hint);
}

export const fromFlag = parsedFlag(
  {
    usage: "KIND/NAME",
    summary: "refer to the keys of secret/NAME or configmap/NAME, or copy from revision/NUMBER or request/ID",
  },
  readFrom,
);

export const keysFlag = parsedListFlag(
  { usage: "KEYS", summary: "with --from: only these keys, with commas between" },
  (text): readonly string[] | Refusal => {
    const keys = [...new Set(text.split(",").map((key) => key.trim()))];
    const wrong = keys.find((key) => !/^[\w.-]{1,253}$/.test(key));
    if (wrong === undefined) return keys;
    return withCorrection(
      { placeholder: "KEY" },
      refuseValue(wrong, `“${wrong}” is not a key.`, "A key has letters, digits, _, - and dots."),
    );
  },
);

/** kubectl's rule for the name of a variable (`IsEnvVarName`). */
export const variableNamePattern = /^[A-Za-z_.-][\w.-]*$/;

export const prefixFlag = parsedFlag({ usage: "PREFIX", summary: "goes before each name that is set" }, (text) =>
  variableNamePattern.test(text)
    ? text
    : refuse("bad-argument", `No variable's name can begin with “${text}”.`, "Use letters, digits and _, as in DB_."),
);

/**
 * Reads with the person's own rights, and returns null if there is no such object. The cluster's adapter drops a
 * Secret's values.
 */
export async function readKeys(
  { clusters, checks }: Pick<Ports, "clusters" | "checks">,
  workload: ObjectRef,
  source: Source,
): Promise<readonly string[] | null | Refusal> {
  const cluster = requireCluster(clusters, workload.cluster);
  if (isRefusal(cluster)) return cluster;
  const kind = await cluster.kindOf(`${source.kind.toLowerCase()}s`);
  if (isRefusal(kind)) return kind;
  const object = { ...workload, kind, name: source.name, uid: "" };
  const denial = checks.denies("describe", [{ kind: "object", object }]);
  const access = { verb: "get", group: "", resource: kind.resource, namespace: object.namespace, name: object.name };
  if (denial !== null || (await cluster.mayRead(access)) === false)
    return refuseForbidden(`You may not read ${formatSource(source)}.`, "");
  const found = await cluster.read(object);
  return found === null || isRefusal(found) ? found : Object.keys(mapAt(found, "data")).toSorted();
}
