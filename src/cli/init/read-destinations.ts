// Reads the Applications and the workloads of the configured clusters through the admin's contexts.
import { isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { MappedCluster } from "../../core/kube/argo-destination.ts";
import { collectionPath } from "../../core/kube/kube.ts";
import { type Reader, visitCluster } from "../../integrations/kubernetes/survey/visit.ts";
import { evidenceKinds, type HubApp, type SeenWorkloads, toSeenWorkload } from "../destinations/evidence.ts";
import { listDestinations, type Match, matchDestinations, type SeenCluster, toHubApps } from "../destinations/match.ts";
import { clusterSetup } from "./cluster-setup.ts";
import { surveyOptions } from "./contexts.ts";
import type { InitContext } from "./run.ts";

/** The clusters are visited one after the other, because each may start a login. */
export async function readDestinations(run: InitContext): Promise<readonly Match[]> {
  const { questions, draft } = run;
  const configured = listAt(draft.config.json, "clusters");
  const clusters = configured.map(toMappedCluster);
  const apps: HubApp[] = [];
  for (const { name } of clusters) {
    if (!draft.knownClusters.get(name)?.admin?.survey.argoResources.includes("applications")) continue;
    const listed = await visit(run, name, ({ list }) => list("/apis/argoproj.io/v1alpha1/applications"));
    if (listed === null)
      questions.warn(`init can't list the Applications of ${name}, so it maps none of their destinations.`);
    apps.push(...toHubApps(clusters, name, listed?.filter(isJsonObject) ?? []));
  }
  if (listDestinations(apps).length === 0) return [];
  const seen: SeenCluster[] = [];
  for (const cluster of configured) {
    const name = textAt(cluster, "name");
    const addresses = [clusterSetup(draft, name)?.server ?? "", textAt(cluster, "publicServer", "url")].filter(Boolean);
    seen.push({ name, addresses, workloads: await visit(run, name, readWorkloads) });
  }
  return matchDestinations(apps, seen);
}

function toMappedCluster(cluster: Json): MappedCluster {
  const argoCd = listAt(cluster, "argoCd").map((entry) => {
    const [namespace, server, name] = ["namespace", "server", "name"].map((key) => textAt(entry, key));
    return {
      hub: textAt(entry, "hub"),
      ...(namespace && { namespace }),
      ...(server && { server }),
      ...(name && { name }),
    };
  });
  return { name: textAt(cluster, "name"), argoCd };
}

/** Returns null if no admin's context is known, or the cluster does not answer. */
async function visit<T>(
  run: InitContext,
  cluster: string,
  read: (reader: Reader) => Promise<T | null>,
): Promise<T | null> {
  const admin = run.draft.knownClusters.get(cluster)?.admin ?? null;
  if (admin === null) return null;
  const login = { env: run.shell.env, hasTerminal: run.questions.isInteractive };
  return visitCluster(surveyOptions({ name: admin.context }, login, run.kubeconfig), read).catch(() => null);
}

async function readWorkloads({ list }: Reader): Promise<SeenWorkloads | null> {
  const seen: ReturnType<typeof toSeenWorkload>[] = [];
  for (const kind of evidenceKinds) {
    const listed = await list(collectionPath(kind, null));
    if (listed === null) return null;
    for (const object of listed.filter(isJsonObject)) seen.push(toSeenWorkload(kind, object));
  }
  return new Map(seen);
}
