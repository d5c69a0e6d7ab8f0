// `apps`: shows which Argo CD and Flux apps are in sync, and why the others are not.

import { examplePart } from "../../core/hint.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { destinationCluster } from "../../core/kube/argo-destination.ts";
import { type AppRow, appResources, maxApps } from "../../core/kube/gitops-app.ts";
import { fullName, type Kind } from "../../core/kube/kube.ts";
import { message } from "../../core/messages/message.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { flag, onOff, parsedFlag, scope, type Target } from "../../core/verbs/params.ts";
import { appTitle, isArgo } from "../../kubernetes/gitops/app.ts";
import { appRow } from "../../kubernetes/gitops/app-row.ts";
import { deployedBy, whereDeployed } from "../../kubernetes/gitops/deployed.ts";
import { inventory, isRemote } from "../../kubernetes/gitops/inventory.ts";
import { readChildren } from "../../kubernetes/live/child-apps.ts";
import { argoResource, otherHubs } from "../../kubernetes/live/hubs.ts";
import { createLister } from "../../kubernetes/live/list.ts";
import { readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { readWindows } from "../../kubernetes/live/sync-windows.ts";
import { selectorParams } from "../../kubernetes/selectors/typed.ts";
import { historyMessage, objectParts } from "./apps/contents.ts";
import { readDetails } from "./apps/details.ts";
import { type AppDetails, type AppList, appParts, listMessage } from "./apps/render.ts";
import { removesAutomated } from "./apps/suspension.ts";
import { readAppKind, readToolTable, type ToolTable, toolTableMessage } from "./apps/tool-table.ts";

type Facts = AppDetails | ToolTable | { readonly lists: readonly AppList[] };

export const apps = defineRead({
  name: "apps",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show which Argo CD and Flux apps are in sync",
  examples: ["apps", "apps argocd", "apps website", "apps website --objects", "apps --kind flux"],
  params: {
    // Apps are rarely in the namespace that a channel is about.
    target: scope({
      kinds: appResources,
      isTypedOnly: true,
      summary: "a cluster, a namespace or an app; all if left out",
    }),
    kind: parsedFlag(
      { usage: "KIND", summary: "a table of argocd, flux, sources, images, or one kind of Flux" },
      readAppKind,
    ),
    name: flag({ usage: "NAME", summary: "with --kind: only this name" }),
    selector: { ...selectorParams.selector, summary: "with --kind: only with these labels" },
    notReady: onOff("with --kind: only what is not ready"),
    objects: onOff("for one app: the objects that it deploys"),
    history: onOff("for one Argo CD app: its past syncs"),
    id: flag({ usage: "ID", summary: "for one Argo CD app: this past sync, or previous, with a button to go back" }),
  },
  needs: ["clusters", "checks", "clock", "pastChanges"],
  async observe({ clusters, checks, clock, pastChanges }, args, { person }): Promise<Facts | Refusal> {
    const { target, kind } = args;
    const mistake = checkFlags(args) ?? (args.objects ? checkMayDescribe(checks, target) : null);
    if (mistake !== null) return mistake;
    if (target.kind === "object") {
      const cluster = requireCluster(clusters, target.object.cluster);
      if (isRefusal(cluster)) return cluster;
      const app = await readLive(clusters, target.object);
      if (isRefusal(app)) return app;
      const [details, children, windows] = await Promise.all([
        readDetails({ clusters, pastChanges, person }, app),
        readChildren(clusters, app),
        isArgo(app.object) ? readWindows(cluster, app, { now: clock.now(), how: "read" }) : null,
      ]);
      return { ...details, children, windows };
    }
    const names = target.kind === "everything" ? clusters.all().map(({ name }) => name) : [target.cluster];
    const namespace = target.kind === "namespace" ? target.namespace : null;
    const chosen = names.flatMap((name) => clusters.get(name) ?? []);
    if (kind !== undefined) return readToolTable(checks, chosen, { ...args, kind, namespace });
    const lists = await Promise.all([
      ...chosen.map((cluster) => listApps(cluster, namespace)),
      target.kind === "everything" ? [] : listAppsInHubs({ clusters, checks }, target.cluster, namespace),
    ]);
    const suspended = new Set(
      (await pastChanges.held()).filter(removesAutomated).map(({ object }) => fullName(object)),
    );
    return { lists: lists.flat().map((list) => withSuspended(list, suspended)) };
  },
  answer(facts, { objects, history, id }, context) {
    if ("lists" in facts) return listMessage(facts.lists, context);
    if ("query" in facts) return toolTableMessage(facts);
    if (history || id !== undefined) return historyMessage(facts.app, id);
    const { object } = facts.app;
    const parts = appParts(facts, objects ? objectParts(object) : []);
    return message(`${appTitle(object)}: ${appRow(object).state}`, parts);
  },
  deployedObjects(facts) {
    if ("lists" in facts || "query" in facts) return [];
    const { object, ref } = facts.app;
    const where = isRemote(object) ? whereDeployed(object, facts.destinations) : { cluster: ref.cluster };
    return inventory(object).map((item) => ({ ...item, ...where }));
  },
});

/** Refuses a flag that would have no effect. */
function checkFlags(args: { readonly target: Target } & Readonly<Record<string, unknown>>): Refusal | null {
  const { target, kind, name, selector, notReady, objects, history, id } = args;
  const isOneApp = target.kind === "object";
  if (kind ? isOneApp : name || selector || notReady) {
    const why = "--kind lists a cluster or a namespace. --name, --selector and --not-ready need it.";
    return refuse("bad-value", why, examplePart("apps --kind flux --not-ready"));
  }
  if ([objects, history || id].filter((given) => given).length <= (isOneApp ? 1 : 0)) return null;
  return refuse("bad-value", "Name one app, with either --objects or --history.", "List of apps: `/ops apps`");
}

/** The objects are a part of the app's status, which `get` does not show. */
function checkMayDescribe(checks: Ports["checks"], target: Target): Refusal | null {
  const denied = checks.denies("describe", [target]);
  return denied === null ? null : refuse("denied-by-policy", denied, "What you may do: `/ops whoami`");
}

async function listApps(cluster: Cluster, namespace: string | null): Promise<readonly AppList[]> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return [unreadableList(kinds)];
  const installed = kinds.filter(({ resource, group }) => appResources.includes(`${resource}.${group}`));
  return Promise.all(installed.map((kind) => listClusterApps(cluster, kind, namespace)));
}

/** Lists the apps in other clusters that deploy to this one. The watch keeps no destinations, so it asks the hubs. */
function listAppsInHubs(
  { clusters, checks }: Pick<Ports, "clusters" | "checks">,
  name: string,
  namespace: string | null,
): Promise<readonly AppList[]> {
  const listIn = async (hub: Cluster): Promise<AppList> => {
    if (checks.denies("apps", [{ kind: "cluster", cluster: hub.info.name }]) !== null)
      return { of: null, rows: [], gaps: [`The policy does not let you see the apps on ${hub.info.name}.`] };
    const keep = (app: JsonObject): JsonObject =>
      destinationCluster(clusters.all(), hub.info.name, app) === name &&
      (namespace === null || deployedBy(app, "anything").some((place) => place.namespace === namespace))
        ? appRow(app)
        : {};
    const kind = await hub.kindOf(argoResource);
    return isRefusal(kind) ? unreadableList(kind) : listRows(hub, kind, null, keep);
  };
  return Promise.all(otherHubs(clusters, name).map(listIn));
}

/** Marks the apps that the bot suspended by removing `automated`, because such an app does not show that itself. */
function withSuspended(list: AppList, names: ReadonlySet<string>): AppList {
  const { of, rows } = list;
  if (of === null || names.size === 0) return list;
  return {
    ...list,
    rows: rows.map((row) => (names.has(fullName({ ...of, ...row })) ? { ...row, state: "suspended" } : row)),
  };
}

const unreadableList = (refusal: Refusal): AppList => ({ of: null, rows: [], gaps: [refusal.message] });

async function listClusterApps(cluster: Cluster, kind: Kind, namespace: string | null): Promise<AppList> {
  const watched = await cluster.watchedApps(kind, namespace);
  if (watched === null) return listRows(cluster, kind, namespace, appRow);
  return { of: { cluster: cluster.info.name, kind }, rows: watched, gaps: [] };
}

async function listRows(
  cluster: Cluster,
  kind: Kind,
  namespace: string | null,
  keep: (app: JsonObject) => JsonObject,
): Promise<AppList> {
  const place = { cluster: cluster.info.name, kind };
  const list = await createLister(cluster, namespace, { maxPages: maxApps / 500, keep });
  if (isRefusal(list)) return unreadableList(list);
  const { items, gaps } = await list(`${kind.resource}.${kind.group}`);
  return { of: place, rows: items.map(({ object }) => object).filter((row): row is AppRow => "state" in row), gaps };
}
