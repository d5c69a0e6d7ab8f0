// `traffic`: shows routes, the share of each backend, and the state of mutual TLS.

import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { gapParts } from "../../changes/render/gaps.ts";
import { joinDistinctGaps, joinGaps } from "../../core/gaps.ts";
import { type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import { bold, message, type Piece } from "../../core/messages/message.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope, type Target, targetCluster } from "../../core/verbs/params.ts";
import { createLister } from "../../kubernetes/live/list.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { checkRouteAccepted } from "../../kubernetes/route-status.ts";
import { routeKinds, routeRules, ruleBackends, weightPercent } from "../../kubernetes/routes.ts";
import { formatMutualTls, rootNamespace } from "./routing/mutual-tls.ts";

const maxRows = 50;

export const traffic = defineRead({
  name: "traffic",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show routes, their weights and mutual TLS",
  examples: ["traffic", "traffic storefront", "traffic storefront/gallery"],
  params: { target: scope({ kinds: routeKinds, summary: "a cluster, a namespace or a route; all if left out" }) },
  needs: ["clusters"],
  observe({ clusters }, { target }) {
    const selected = clusters.all().filter(({ name }) => name === (targetCluster(target) ?? name));
    return Promise.all(
      selected.flatMap(({ name }) => clusters.get(name) ?? []).map((cluster) => readTraffic(cluster, target)),
    );
  },
  answer(found) {
    const routes = found.flatMap((result) => result.routes);
    const unread = joinDistinctGaps(found);
    const title = `Traffic${unread.gaps.length === 0 ? "" : " (incomplete)"}: ${counted(routes.length, "route")}`;
    const rows: readonly (readonly Piece[])[] = [
      ...routes.map(routeParts),
      ...found.flatMap(({ tls }) => tls).map((message) => [{ kind: "text", icon: "lock", text: [message] }] as const),
    ];
    const others = Math.max(0, rows.length - maxRows);
    return message(title, [
      { kind: "heading", text: title },
      rows.length === 0
        ? { kind: "text", text: ["The bot found no HTTPRoute and no VirtualService."] }
        : { kind: "list", rows: rows.slice(0, maxRows), others, toSee: "Name a namespace or a route to see them." },
      ...gapParts(unread),
    ]);
  },
});

async function readTraffic(cluster: Cluster, target: Target) {
  const onlyRoute = target.kind === "object" ? target.object : null;
  const namespace = target.kind === "namespace" ? target.namespace : (onlyRoute?.namespace ?? null);
  const [list, kinds] = await Promise.all([createLister(cluster, namespace), cluster.kinds()]);
  if (isRefusal(list)) return { routes: [], tls: [], gaps: [`${list.message} ${list.hint}`] };
  const [policies, destinations, ...lists] = await Promise.all([
    list(
      "peerauthentications.security.istio.io",
      namespace === null ? {} : { namespaces: [...new Set([namespace, rootNamespace])] },
    ),
    list("destinationrules.networking.istio.io"),
    ...routeKinds.map((kind) => list(kind)),
  ]);
  const routes = lists
    .flatMap(({ items }) => items)
    .filter(({ ref }) => onlyRoute === null || fullName(ref) === fullName(onlyRoute));
  const hasIstio = !isRefusal(kinds) && kinds.some(({ group }) => group === "security.istio.io");
  const places = new Set(namespace === null ? routes.map(({ ref }) => ref.namespace ?? "") : [namespace]);
  const clusterPrefix = target.kind === "everything" ? `${cluster.info.name}: ` : "";
  const tls = hasIstio
    ? [...places].map((place) => clusterPrefix + formatMutualTls(place, policies, destinations))
    : [];
  return { routes, tls, ...joinGaps([...lists, destinations]) };
}

function routeParts({ object, ref }: Live): readonly Piece[] {
  const hosts = [...listAt(object, "spec", "hosts"), ...listAt(object, "spec", "hostnames")].join(", ");
  const rules = routeRules(object).map((rule) => {
    const shares = ruleBackends(object, rule).map(
      (backend, _index, all) => `${backend.id} ${Number(weightPercent(backend, all).toPrecision(3))}%`,
    );
    return `\n${matchText(rule)} → ${shares.join(", ") || "no backend"}`;
  });
  const trouble = checkRouteAccepted(object);
  return [
    { kind: "text", text: [bold(formatObjectInProse(ref)), `\n${ref.kind.kind}${hosts && ` for ${hosts}`}`, ...rules] },
    ...(trouble === null ? [] : [{ kind: "text", icon: "warn", text: [trouble] } as const]),
  ];
}

/** The values of headers and query parameters may be secrets, so they are left out. */
function matchText(rule: Json): string {
  const matches = [...listAt(rule, "match"), ...listAt(rule, "matches")].map((match) => {
    const path = textAt(match, "path", "value") || String(Object.values(mapAt(match, "uri"))[0] ?? "/");
    const otherKeys = Object.keys(mapAt(match)).filter((key) => !["path", "uri", "name"].includes(key));
    return otherKeys.length === 0 ? path : `${path} (by ${otherKeys.join(", ")})`;
  });
  return matches.join(", ") || "/";
}
