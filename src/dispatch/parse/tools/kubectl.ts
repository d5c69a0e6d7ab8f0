// Translates the command lines of kubectl and its Argo Rollouts plugin.

import { isBuiltInKind } from "../kind-names.ts";
import { editTranslations } from "./kubectl-edits.ts";
import { flagValue, ignored, type Line, type Tool, type Translation } from "./line.ts";

/** `deploy checkout` is `deploy/checkout`. */
function target({ words: [first = "", second] }: Line): string {
  return second !== undefined && !/[/=]/.test(`${first}${second}`) && isBuiltInKind(first)
    ? `${first}/${second}`
    : first;
}

/** Returns null for several objects, because one command takes only one. */
const singleTarget =
  (verb: string) =>
  (line: Line): string | null =>
    line.words.length > (target(line) === line.words[0] ? 1 : 2) ? null : `${verb} ${target(line)}`;

const lists: Readonly<Record<string, string>> = { all: "status", events: "events", event: "events", ev: "events" };

function get(line: Line): string {
  const [kind = "", name] = line.words;
  const isWhole = /^(?:yaml|json|jsonpath|go-template)/.test(flagValue(line, "o", "output") ?? "");
  if (isWhole && (name !== undefined || kind.includes("/")))
    return `describe ${name === undefined ? kind : `${kind}/${name}`} --yaml`;
  const wide = flagValue(line, "o", "output") === "wide" ? " --wide" : "";
  const warnings = /type=Warning/i.test(flagValue(line, "field-selector") ?? "") ? " --warnings" : "";
  const other = lists[kind.toLowerCase()];
  return other === undefined ? `get ${kind.split(",")[0]} ${name ?? ""}${wide}` : `${other}${warnings}`;
}

/** A label such as `app=checkout` nearly always has the workload's name. */
function logs(line: Line): string | null {
  // In “logs cart in shop”, the second word is no container.
  if (line.words.length > 2) return null;
  const [pod, container] = isBuiltInKind(line.words[0] ?? "") ? [target(line)] : line.words;
  const byLabel = /^(?:app|app\.kubernetes\.io\/name)=([\w.-]+)$/.exec(flagValue(line, "l", "selector") ?? "")?.[1];
  return `logs ${pod ?? byLabel ?? ""}${container === undefined ? "" : ` --container ${container}`}`;
}

function canI(line: Line): string {
  const [verb = "", what = ""] = line.words;
  if (verb === "") return "whoami";
  const here = /^(?:create|update|patch)$/.test(verb) ? "apply" : verb.replace(/^(?:list|watch)$/, "get");
  return `can-i ${here} ${/\/(?:log|exec)$/.test(what) ? "" : what}`;
}

const rollouts: readonly Translation[] = [
  { typed: "list", command: "rollouts" },
  { typed: "get rollout|rollouts|ro", command: "rollouts {1}" },
  { typed: "status|get", command: "rollouts {1}" },
  { typed: "retry rollout|ro", command: "retry {1}" },
  { typed: "set image", command: "set image {*}" },
  ...["promote", "abort", "retry", "undo", "pause", "restart"].map((verb) => ({ typed: verb, command: `${verb} {1}` })),
];

export const kubectl: Tool = {
  names: ["kubectl", "k", "kc", "oc"],
  valueFlags: `n namespace context cluster kubeconfig o output l selector c container f filename k kustomize since since-time tail
    sort-by field-selector to-revision revision replicas current-replicas timeout from image for types type grace-period L as`,
  verbValueFlags: new Map([
    ["set", "e env containers keys prefix limits requests field-manager"],
    ["autoscale", "min max cpu-percent cpu memory name"],
    ["patch", "p patch"],
  ]),
  flags: {
    ...ignored("w watch no-headers timeout wait record show-labels sort-by A all-namespaces o output no-color"),
    context: "--cluster {}",
    "to-revision": "--to {}",
    "dry-run": "--dry-run",
  },
  translations: [
    ...["argo rollouts", "rollouts"].flatMap((start) =>
      rollouts.map((rollout) => ({ ...rollout, typed: `${start} ${rollout.typed}` })),
    ),
    {
      typed: "get",
      command: get,
      flags: { A: "--all-namespaces", "all-namespaces": "--all-namespaces", l: "--selector {}" },
    },
    {
      typed: "describe",
      command: (line) =>
        target(line).includes("/") || !isBuiltInKind(target(line))
          ? `describe ${line.words.slice(0, 2).join("/")}`
          : `get ${target(line)}`,
    },
    {
      typed: "logs|log",
      command: logs,
      flags: {
        ...ignored("l selector timestamps prefix all-containers all-pods"),
        c: "--container {}",
        p: "--previous",
      },
    },
    {
      typed: "events",
      command: (line) => `events ${flagValue(line, "for") ?? line.words.join(" ")}`,
      flags: { for: "", types: "--warnings" },
    },
    { typed: "top no|node|nodes", command: "top nodes" },
    {
      typed: "top po|pod|pods",
      command: "top pods",
      flags: { A: "--all-namespaces", "all-namespaces": "--all-namespaces" },
    },
    { typed: "rollout undo", command: singleTarget("rollback") },
    ...["restart", "status", "history", "pause", "resume"].map((verb) => ({
      typed: `rollout ${verb}`,
      command: singleTarget(verb),
    })),
    {
      typed: "scale",
      command: (line) =>
        flagValue(line, "replicas") === undefined
          ? null
          : (singleTarget("scale")(line)?.concat(` ${flagValue(line, "replicas")}`) ?? null),
      flags: { replicas: "" },
    },
    {
      typed: "set image",
      command: (line) =>
        singleTarget("set image")({ ...line, words: line.words.filter((word) => !word.includes("=")) })?.concat(
          ...line.words.filter((word) => word.includes("=")).map((word) => ` ${word}`),
        ) ?? null,
    },
    ...editTranslations(singleTarget),
    {
      typed: "create job",
      command: (line) =>
        /^(?:cronjobs?|cj)(?:\.batch)?\//.test(flagValue(line, "from") ?? "") ? `run ${flagValue(line, "from")}` : null,
      flags: { from: "" },
    },
    { typed: "drain", command: singleTarget("drain"), flags: { "delete-local-data": "--delete-emptydir-data" } },
    ...["cordon", "uncordon", "delete"].map((verb) => ({ typed: verb, command: singleTarget(verb) })),
    { typed: "apply|diff", command: "{0}", flags: ignored("f filename server-side") },
    { typed: "auth can-i", command: canI, flags: { list: "" } },
    { typed: "auth whoami", command: "whoami" },
    { typed: "version", command: "versions", flags: ignored("short client") },
    { typed: "cluster-info|config", command: "status" },
    { typed: "wait", command: singleTarget("status"), flags: { for: "" } },
    {
      typed: "exec|attach|debug|cp|port-forward|proxy|run",
      command: "help grant",
      instead:
        "The bot opens no shell and no port. To use kubectl yourself, request temporary access with `/ops grant`.",
    },
    {
      typed: "create|edit|patch|replace|expose|label|annotate|taint|set",
      command: ({ words: [what = ""] }) => (/^(?:env|resources|config)$/i.test(what) ? null : "help apply"),
      instead:
        "Here such a change is a manifest for `/ops apply`. Images, variables, resources and ConfigMaps have commands: `/ops help set`. So do replicas, autoscalers and volumes: `/ops help scale`, `/ops help autoscale`, `/ops help expand`.",
    },
  ],
};
