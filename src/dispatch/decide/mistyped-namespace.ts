// Names the namespace that was meant where a cluster has refused a mistyped one, mostly as Forbidden.

import type { Reply } from "../../core/ports/surface.ts";
import { detailOf, hintOf, isRefusal, type Refusal, refuse, withHint, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Deps } from "../deps.ts";
import type { Parsed } from "../resolve/parsed.ts";
import { mayShow } from "./may-read.ts";

interface Sent {
  readonly userId: string;
  readonly parsed: Parsed | Refusal;
}

/** Only a person who may list namespaces learns that one does not exist. Anybody gets the similar names that they may see. */
export async function withMeantNamespace(deps: Deps, { userId, parsed }: Sent, reply: Reply): Promise<Reply> {
  if (reply.kind !== "refusal") return reply;
  const { refusal } = reply;
  const place = detailOf(refusal, "missing-namespace") ?? findForbiddenNamespace(refusal);
  if (place === null) return reply;

  const { cluster, namespace } = place;
  const person = await deps.people.person(userId);
  if (isRefusal(person) || isInManifest(refusal, namespace)) return reply;
  const view = deps.clusters.as({ kind: "person", person, role: null }).get(cluster);
  const names = await view?.namespaces();
  if (names === undefined || isRefusal(names) || names.includes(namespace)) return reply;

  const shown = names.filter((name) => mayShow(deps, person, { kind: "namespace", cluster, namespace: name }));
  const similar = nearest(namespace, shown);
  const question = similar.length === 0 ? null : `Did you mean the namespace ${similar.join(" or ")}?`;
  const mayList = await view?.mayRead({ verb: "list", group: "", resource: "namespaces", namespace: null });
  if (mayList !== true)
    return question === null ? reply : { ...reply, refusal: withHint([question, hintOf(refusal)], refusal) };

  const creation = appliesFile(parsed) ? "To create it, add a Namespace object to the file." : "";
  const missing = refuse(
    "no-such-namespace",
    `There is no namespace “${namespace}” in ${cluster}.`,
    question === null ? [creation, `List them: \`/ops get namespaces --cluster ${cluster}\``] : [question, creation],
  );
  return { ...reply, refusal: withWrongValue(namespace, missing) };
}

function appliesFile(parsed: Parsed | Refusal): boolean {
  if (isRefusal(parsed) || parsed.action.name !== "apply") return false;
  return parsed.typed.undo === undefined && parsed.typed.continue === undefined;
}

function findForbiddenNamespace(refusal: Refusal): { readonly cluster: string; readonly namespace: string } | null {
  const forbidden = detailOf(refusal, "forbidden-access");
  const namespace = forbidden?.needs[0].namespace ?? null;
  if (forbidden === undefined || namespace === null || refusal.code !== "cluster-forbids") return null;
  return { cluster: forbidden.cluster, namespace };
}

function isInManifest(refusal: Refusal, namespace: string): boolean {
  const objects = detailOf(refusal, "manifest-objects")?.objects ?? [];
  return objects.some(({ object }) => object.kind.resource === "namespaces" && object.name === namespace);
}
