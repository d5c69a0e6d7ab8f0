// Defines a cluster's `argoCd` key: which Argo CD deploys to the cluster, and how it addresses it.

import * as s from "../../core/config/settings.ts";
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { inCluster, normalizeServer } from "../../core/kube/argo-destination.ts";
import { checkThat, listKeys } from "../checks.ts";
import { clusterName } from "../kinds.ts";
import { checkKnownName } from "../suggestion.ts";

/** The message leaves out the value, which may hold a password. */
const checkServer = checkThat((written) => {
  const url = URL.parse(String(written));
  return url !== null && /^https?:\/\/\S+$/i.test(String(written)) && url.username + url.password === "";
}, "Write the address as the Applications have it, with https:// and without a user or password.");

const destination = s.object(
  "An Argo CD, and its name or address for this cluster.",
  ["hub"],
  {
    hub: clusterName("The cluster that holds the Applications. It may be this one.", { examples: ["management"] }),
    namespace: s.kind<string>({ type: "string", pattern: "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$" })(
      "The namespace in which that Argo CD runs. Default: each Argo CD in the hub.",
      { examples: ["argocd"] },
    ),
    server: s.text("The Applications' `destination.server`.", {
      examples: ["https://prod-eu.example.com:6443"],
      check: checkServer,
    }),
    name: s.text("The Applications' `destination.name`.", { examples: ["prod-eu"] }),
  },
  {
    check: checkThat(
      (written) => listKeys(written, ["server", "name"]).length > 0,
      "Write server, name or both, as `argocd cluster list` shows them.",
    ),
  },
);

export const argoCd = s.list(
  "The Argo CD hubs that deploy to this cluster. Default: only an Argo CD in this cluster, by `in-cluster`.",
  destination,
  { maxItems: 20 },
);

/** Checks across the clusters that each hub is one of them, and that no destination stands for two. */
export function argoCdProblems(written: Json): readonly s.Problem[] {
  const names = listAt(written).map((cluster) => textAt(cluster, "name"));
  const entries = listAt(written).flatMap((cluster, index) =>
    listAt(cluster, "argoCd").map((entry, position) => ({
      path: [index, "argoCd", position],
      cluster: textAt(cluster, "name"),
      hub: textAt(entry, "hub"),
      namespace: textAt(entry, "namespace"),
      server: normalizeServer(textAt(entry, "server")),
      name: textAt(entry, "name"),
    })),
  );
  return entries.flatMap((entry, index) => {
    const { path, cluster, hub, namespace } = entry;
    const rivals = [...entries.slice(0, index), { ...inCluster, cluster: hub, hub, namespace: "" }].filter(
      (other) =>
        other.hub === hub &&
        other.cluster !== cluster &&
        (other.namespace === namespace || other.namespace === "" || namespace === ""),
    );
    const taken = (["server", "name"] as const).flatMap((key) => {
      const rival = rivals.find((other) => entry[key] !== "" && other[key] === entry[key]);
      const message = `In ${hub}, this ${key} already stands for the cluster “${rival?.cluster}”. A destination is one cluster.`;
      return rival === undefined ? [] : [{ path: [...path, key], message }];
    });
    return [...checkKnownName([...path, "hub"], "cluster", hub, names), ...taken];
  });
}
