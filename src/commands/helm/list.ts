// `helm list`: lists Helm releases, each with its newest revision.

import { message, type Part } from "../../core/messages/message.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { formatKubectlAge } from "../../core/time/format-age.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { flag, onOff, parsedListFlag } from "../../core/verbs/params.ts";
import { placeParams } from "../../features/helm/model/release.ts";
import { clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";
import { checkSecretAccess, readNeeds, readSummaries } from "./releases/reading.ts";

/** A chart's name is stored only inside the packed release, so only this many are unpacked. */
const maxChartsRead = 30;
/** For a pipe. */
const maxChartsSearched = 200;

const chooseNamespace = (args: { readonly namespace: string | undefined; readonly allNamespaces: boolean }) =>
  args.allNamespaces ? null : (args.namespace ?? null);

export const helmList = defineRead({
  name: "helm list",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List Helm releases",
  examples: ["helm list -n web", "helm list -A"],
  params: {
    ...placeParams,
    allNamespaces: onOff("in all namespaces; short: -A"),
    status: parsedListFlag({ usage: "STATUS", summary: "only these, such as failed,pending" }, (text) =>
      text.toLowerCase().split(","),
    ),
    filter: flag({ usage: "TEXT", summary: "only names with this text" }),
  },
  needs: readNeeds,
  looksAt: async ({ clusters }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    return isRefusal(cluster) ? cluster : [scopeIn(cluster, chooseNamespace(args))];
  },
  observe: async (ports, args, { isFiltered }) => {
    const cluster = clusterFor(ports.clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const namespace = chooseNamespace(args);
    const helm = await cluster.helm(ports.manifests);
    let searched = namespace;
    const onPartial = (namespaces: readonly string[]): void => {
      searched = formatList(namespaces, 10);
    };
    const all = checkSecretAccess(ports, cluster, namespace) ?? (await helm.releases(namespace, onPartial));
    if (isRefusal(all) && all.code === "cluster-forbids" && all.byOthers !== true && namespace === null)
      return refuse(
        "missing-argument",
        `You can't list Helm's Secrets in all namespaces of ${cluster.info.name}.`,
        "Name one: `/ops helm list -n NAMESPACE`",
      );
    if (isRefusal(all)) return all;
    const heads = all
      .filter(({ name }) => name.includes(args.filter ?? ""))
      .filter(({ status }) => args.status?.some((wanted) => status.startsWith(wanted)) ?? true)
      .toSorted((a, b) => Number(a.status === "deployed") - Number(b.status === "deployed"));
    const where = `${searched === null ? "" : `in ${searched} `}on ${cluster.info.name}`;
    return {
      where,
      isPartial: searched !== namespace,
      heads,
      summaries: await readSummaries(helm, heads.slice(0, isFiltered ? maxChartsSearched : maxChartsRead)),
    };
  },
  answer: ({ where, isPartial, heads, summaries }, args, { requestedAt }) => {
    const filters = `${args.filter ? ` with “${args.filter}” in their name` : ""}${args.status ? ` that are ${args.status.join(" or ")}` : ""}`;
    const title = `${heads.length === 0 ? "No " : ""}Helm releases ${where}${filters}`;
    const rows = heads.map(({ namespace, name, revision, status, createdAt }, index) => [
      namespace,
      name,
      String(revision),
      status,
      formatKubectlAge(requestedAt - createdAt),
      summaries[index]?.chart ?? "",
    ]);
    const parts: Part[] = [{ kind: "heading", icon: "info", text: title }];
    const columns = ["NAMESPACE", "NAME", "REVISION", "STATUS", "AGE", "CHART"];
    const isProblem = (row: readonly string[]) => row[columns.indexOf("STATUS")] !== "deployed";
    if (rows.length > 0)
      parts.push(phoneTable({ caption: title, columns, rows }, { name: "NAME", verdict: ["STATUS"], isProblem }));
    if (rows.length > summaries.length)
      parts.push({ kind: "small", text: [`Charts are shown for the first ${summaries.length}.`] });
    if (isPartial) parts.push({ kind: "small", text: ["Other namespaces were not searched."] });
    return message(title, parts);
  },
});
