// `who-can`: lists who may do something in a cluster, from the roles and bindings that the requester may read.

import { examplePart } from "../../core/hint.ts";
import type { Access } from "../../core/kube/access.ts";
import type { Kind } from "../../core/kube/kube.ts";
import { message, type Part } from "../../core/messages/message.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { flag, parsedWord, word } from "../../core/verbs/params.ts";
import { withKindChoices } from "../../kubernetes/kind-choices.ts";
import { checkNamespace, clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";
import { findHolders, type Holder, type Holders } from "../../kubernetes/who-can.ts";
import { readRbac } from "./rights/read-rbac.ts";

const kindParam = {
  usage: "KIND[/NAME]",
  summary: "the kind, with a name or a subresource: secrets/db, pods/exec",
  hasExample: true,
};

interface Facts extends Holders {
  /** The action in question, such as `delete pods in shop on production`. */
  readonly what: string;
  readonly unread: readonly string[];
}

interface NamedResource {
  readonly kind: string;
  readonly part: string | undefined;
}

export const whoCan = defineRead({
  name: "who-can",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  showsKinds: ["rolebindings.rbac.authorization.k8s.io", "clusterrolebindings.rbac.authorization.k8s.io"],
  summary: "List who may do something in a cluster, by its RBAC",
  examples: ["who-can delete pods -n shop", "who-can create pods/exec -n shop", "who-can patch nodes"],
  params: {
    verb: word({
      usage: "VERB",
      summary: "as in RBAC: get, list, create, patch, delete, …",
      formSummary: "as in RBAC: get, list, create, patch, delete",
      hasExample: true,
    }),
    kind: parsedWord(kindParam, parseResource),
    cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
    namespace: flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }),
  },
  needs: ["clusters"],
  looksAt: async ({ clusters }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    return isRefusal(cluster) ? cluster : [scopeIn(cluster, args.namespace ?? null)];
  },
  observe: async ({ clusters }, args): Promise<Facts | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const { verb, namespace = null } = args;
    const kind = await cluster.kindOf(args.kind.kind);
    if (isRefusal(kind)) {
      const { part } = args.kind;
      const where = namespace === null ? "" : ` -n ${namespace}`;
      return withKindChoices(
        kind,
        (choice) => `who-can ${verb} ${choice}${part === undefined ? "" : `/${part}`}${where}`,
      );
    }
    const place = kind.namespaced ? namespace : null;
    const rbac = await readRbac(cluster, { namespace: place, isWide: !kind.namespaced });
    if (isRefusal(rbac)) return rbac;
    const missing = place === null ? null : await checkNamespace(cluster, place);
    if (missing?.code === "no-such-namespace") return missing;
    const access = buildAccess(kind, args.kind.part, { verb: verb.toLowerCase(), namespace: place });
    const namespaceText = place === null ? "" : ` in ${place}`;
    const what = `${access.verb} ${args.kind.part === undefined ? kind.resource : `${kind.resource}/${args.kind.part}`}${namespaceText} on ${cluster.info.name}`;
    return { ...findHolders(access, rbac.bindings, rbac.roles), what, unread: rbac.unread };
  },
  answer: ({ holders, what, unread, unknownRoles }) => {
    const title = holders.length === 0 ? `No binding lets anybody ${what}.` : `Who can ${what}`;
    const parts: Part[] = [{ kind: "text", icon: "info", text: [title] }];
    const rows = holders.toSorted(byPlace).map(renderRow);
    if (rows.length > 0)
      parts.push(phoneTable({ caption: title, columns: ["WHO", "WHERE", "BINDING"], rows }, { verdict: ["WHO"] }));
    if (unread.length > 0)
      parts.push({
        kind: "text",
        icon: "warn",
        text: [`This list is incomplete: you have no permission to list ${unread.join(", ")}.`],
      });
    else if (unknownRoles.length > 0)
      parts.push({ kind: "small", text: [`Bindings name roles that don't exist: ${unknownRoles.join(", ")}.`] });
    return message(title, parts);
  },
});

/** Cluster-wide holders come first, because their right covers this place too. */
const byPlace = (a: Holder, b: Holder): number => (a.namespace ?? "").localeCompare(b.namespace ?? "");

function renderRow({ kind, name, namespace, binding, role }: Holder): readonly string[] {
  const source = binding === role ? binding : `${binding} (role ${role})`;
  return [`${kind} ${name}`, namespace ?? "whole cluster", source];
}

/** The word after the kind is a subresource if the kind has one of that name. */
function buildAccess(
  { group, resource, subresources }: Kind,
  part: string | undefined,
  action: Pick<Access, "verb" | "namespace">,
): Access {
  const partField = part === undefined ? {} : subresources.includes(part) ? { subresource: part } : { name: part };
  return { group, resource, ...partField, ...action };
}

function parseResource(text: string): NamedResource | Refusal {
  const [kind = "", part, ...others] = text.split("/");
  if (kind !== "" && part !== "" && others.length === 0) return { kind, part };
  return refuse("bad-argument", `who-can takes KIND or KIND/NAME, not “${text}”.`, examplePart("who-can get secrets"));
}
