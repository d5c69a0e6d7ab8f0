// Checks that each destination of an Argo CD hub is mapped to the cluster that its apps run in.

import type { Config } from "../../core/config/config.ts";
import type { ArgoDestination } from "../../core/kube/argo-destination.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { collectObjects } from "../../features/git/check/list.ts";
import type { OpenClusters } from "../../integrations/kubernetes/clusters.ts";
import { withClusters } from "../clusters.ts";
import { evidenceKinds, toSeenWorkload } from "../destinations/evidence.ts";
import {
  destinationName,
  listDestinations,
  type Match,
  matchDestinations,
  type SeenCluster,
  toHubApps,
} from "../destinations/match.ts";
import { formatShortList } from "./access-reviews.ts";
import { type Check, type Finding, ok, warn } from "./finding.ts";

const applications = { resources: [`${appKinds.argo.resource}.${appKinds.argo.group}`], namespace: null };
const workloads = { resources: evidenceKinds.map((kind) => resourceName({ kind })), namespace: null };

export const checkDestinations: Check = async ({ config, clusters: inspected }) => {
  const reached = config.clusters.filter(({ name }) =>
    inspected.some((one) => one.name === name && one.trouble === null),
  );
  return withClusters({ ...config, clusters: reached }, async ({ clusters }) => {
    const hubs = await Promise.all(
      reached.map(async ({ name }) => {
        const hub = clusters.get(name);
        return { name, apps: hub === null ? [] : await collectObjects(hub, applications, ({ object }) => [object]) };
      }),
    );
    const apps = hubs.flatMap(({ name, apps }) => (isRefusal(apps) ? [] : toHubApps(config.clusters, name, apps)));
    // A single cluster is seldom a hub of itself, and its bot needs no right to list apps.
    const mayHaveHub = config.clusters.length > 1 || config.clusters.some(({ argoCd }) => argoCd !== undefined);
    const unread = hubs.flatMap(({ name, apps }) =>
      isRefusal(apps) && mayHaveHub ? unreadFinding(name, apps.message) : [],
    );
    if (listDestinations(apps).length === 0) return unread;
    const seen = await Promise.all(config.clusters.map((cluster) => readCluster(clusters, cluster)));
    return [...unread, ...destinationFindings(matchDestinations(apps, seen))];
  });
};

async function readCluster(clusters: OpenClusters, settings: Config["clusters"][number]): Promise<SeenCluster> {
  const { name, publicServer } = settings;
  const cluster = clusters.get(name);
  const seen =
    cluster && (await collectObjects(cluster, workloads, ({ ref, object }) => [toSeenWorkload(ref.kind, object)]));
  const addresses = [clusters.addresses().get(name) ?? [], publicServer?.url ?? []].flat();
  return { name, addresses, workloads: seen === null || isRefusal(seen) ? null : new Map(seen) };
}

const unreadFinding = (hub: string, why: string): Finding =>
  warn(
    `Argo CD in ${hub}`,
    `Its destinations were not checked. ${why}`,
    `If it deploys to other clusters, let the bot list its apps: countersign rbac --cluster ${hub} --watch-apps`,
  );

function destinationFindings(matches: readonly Match[]): readonly Finding[] {
  const unknown = matches.filter(({ mapped, fitting }) => mapped === null && fitting.length === 0);
  const findings = [
    ...matches.filter((match) => !unknown.includes(match)).map(matchFinding),
    ...[...Map.groupBy(unknown, ({ entry }) => entry.hub)].map(([hub, inHub]) => unknownFinding(hub, inHub)),
  ];
  return findings.toSorted((a, b) => Number(a.level === "ok") - Number(b.level === "ok"));
}

function matchFinding({ entry, apps, mapped, evidence, fitting, found }: Match): Finding {
  const topic = `Argo CD in ${entry.hub}`;
  const subject = `The destination ${destinationName(entry)}, of ${counted(apps.length, "app")},`;
  if (mapped === null) {
    const guess = found === null ? `It may be ${fitting.join(" or ")}.` : `It is ${found}.`;
    const where = found === null ? "the right cluster (see `argocd cluster list`)" : `the cluster ${found}`;
    return warn(topic, `${subject} is not mapped. ${guess}`, `Add to ${where}:${formatEntries([entry])}`);
  }
  const others = fitting.filter((name) => name !== mapped);
  const isContradicted = evidence.get(mapped) === "contradicts";
  if (isContradicted || (found ?? mapped) !== mapped) {
    const why = isContradicted ? "none of their workloads there names its app" : "another cluster fits better";
    const better = others.length === 0 ? "" : ` It may be ${others.join(" or ")}.`;
    const fix = `Compare it with \`argocd cluster list\`, and move or remove the entry in the \`argoCd\` of ${mapped}.`;
    return warn(topic, `${subject} is mapped to ${mapped}, but ${why}.${better}`, fix);
  }
  if (fitting.includes(mapped)) return ok(topic, `${subject} is mapped to ${mapped}, which fits.`);
  const why = evidence.get(mapped) === "unread" ? "its workloads can't be listed" : "the apps list no workload";
  return warn(
    topic,
    `${subject} is mapped to ${mapped}. Not checked: ${why}.`,
    "Compare it with `argocd cluster list`.",
  );
}

function unknownFinding(hub: string, matches: readonly Match[]): Finding {
  const entries = matches.map(({ entry }) => entry);
  return warn(
    `Argo CD in ${hub}`,
    `No configured cluster was found for ${counted(entries.length, "destination")}: ${formatShortList(entries.map(destinationName))}.`,
    `If one of them is configured, add its line to that cluster:${formatEntries(entries)}`,
  );
}

function formatEntries(entries: readonly ArgoDestination[]): string {
  const formatEntry = (entry: ArgoDestination) =>
    Object.entries(entry).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  return `\nargoCd:${entries.map((entry) => `\n  - { ${formatEntry(entry).join(", ")} }`).join("")}`;
}
