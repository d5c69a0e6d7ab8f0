// Translates the command lines of kubectl and its Argo Rollouts plugin.

import { isBuiltInKind } from "../../../dispatch/resolve/kind-names.ts";
import { saysWhenOrExcept } from "../extra-words.ts";
import { ownKubectlAdvice } from "../own-kubectl.ts";
import { editTranslations } from "./kubectl-edits.ts";
import { folderTranslations } from "./kubectl-folders.ts";
import { logTranslations } from "./kubectl-logs.ts";
import { patchTranslations } from "./kubectl-patch.ts";
import { readTranslations } from "./kubectl-reads.ts";
import { singleTarget } from "./kubectl-target.ts";
import { alwaysOff, flagValue, harmless, implied, type Line, quoted, type Tool, type Translation } from "./line.ts";
import { kubectlSyntax } from "./syntax.ts";

function canI(line: Line): string {
  const [verb = "", what = ""] = line.words;
  if (verb === "") return "whoami";
  const here = /^(?:create|update)$/.test(verb) ? "apply" : verb.replace(/^(?:list|watch)$/, "get");
  return `can-i ${here} ${/\/(?:log|exec)$/.test(what) ? "" : what}`;
}

/** With a kind and no name, kubectl takes all workloads of the namespace or the selector. */
const listOfKind = ({ words: [kind = "", name] }: Line): string | null =>
  name === undefined && !kind.includes("/") && isBuiltInKind(kind) ? `get ${kind}` : null;

/** A kind alone stands for all of its workloads, and a selector narrows those. */
const allNamed =
  (verb: string) =>
  (line: Line): string | null => {
    const isAll = listOfKind(line) !== null && flagValue(line, "all", "l", "selector") === undefined;
    if (isAll) return `${verb} ${line.words.join(" ")} --all`;

    const [first = "", ...names] = line.words;
    const areNames = isBuiltInKind(first) ? !saysWhenOrExcept(names) : line.words.every((word) => word.includes("/"));
    return singleTarget(verb)(line) ?? (areNames ? `${verb} ${line.words.join(" ")}` : null);
  };

/** Revision 0 stands for the previous one, as no revision does. */
const toRevision = (value: string): string => (value === "0" ? "" : `--to ${quoted(value) || '""'}`);

const rollouts: readonly Translation[] = [
  { typed: "list", command: "rollouts" },
  { typed: "get rollout|rollouts|ro", command: "rollouts {1}" },
  { typed: "status|get", command: "rollouts {1}" },
  { typed: "retry rollout|ro", command: "retry {1}" },
  { typed: "set image", command: "set image {*}" },
  ...["promote", "abort", "retry", "undo", "pause", "restart"].map((verb) => ({ typed: verb, command: `${verb} {1}` })),
];

export const kubectl: Tool = {
  ...kubectlSyntax,
  flags: {
    ...implied("no-color"),
    ...harmless("w watch no-headers timeout request-timeout wait record o output v field-manager"),
    A: "--all-namespaces",
    l: "--selector {}",
    c: "--container {}",
    context: "--cluster {}",
    "to-revision": toRevision,
    "dry-run": "--dry-run",
  },
  translations: [
    ...["argo rollouts", "rollouts"].flatMap((start) =>
      rollouts.map((rollout) => ({ ...rollout, typed: `${start} ${rollout.typed}` })),
    ),
    ...folderTranslations,
    ...readTranslations,
    ...logTranslations,
    { typed: "rollout status", command: listOfKind },
    {
      typed: "rollout pause|resume",
      command: listOfKind,
      flags: implied("all"),
      note: "Nothing was requested: a command changes one workload. Send the line again with names from this list.",
    },
    {
      typed: "scale",
      command: (line) => (flagValue(line, "all", "l", "selector") === undefined ? listOfKind(line) : null),
      note: "Nothing was requested. Send the line again with names from this list, or with --all.",
    },
    { typed: "rollout undo", command: allNamed("rollback") },
    { typed: "rollout restart", command: allNamed("restart") },
    ...["status", "history", "pause", "resume"].map((verb) => ({
      typed: `rollout ${verb}`,
      command: singleTarget(verb),
    })),
    {
      typed: "set image",
      command: (line) =>
        singleTarget("set image")({ ...line, words: line.words.filter((word) => !word.includes("=")) })?.concat(
          ...line.words.filter((word) => word.includes("=")).map((word) => ` ${word}`),
        ) ?? null,
    },
    ...editTranslations,
    ...patchTranslations,
    {
      typed: "create job",
      command: (line) =>
        /^(?:cronjobs?|cj)(?:\.batch)?\//.test(flagValue(line, "from") ?? "") ? `run ${flagValue(line, "from")}` : null,
      harmlessWords: [0],
    },
    {
      typed: "drain",
      command: singleTarget("drain"),
      valueFlags: "pod-selector skip-wait-for-delete-timeout",
      flags: {
        ...harmless("skip-wait-for-delete-timeout chunk-size"),
        "delete-local-data": "--delete-emptydir-data",
        ...alwaysOff("disable-eviction"),
      },
    },
    ...["cordon", "uncordon"].map((verb) => ({ typed: verb, command: singleTarget(verb) })),
    {
      typed: "apply|diff",
      command: "{0}",
      flags: { ...harmless("f filename R recursive"), ...implied("server-side") },
      note: "The bot reads no path or URL. Attach the file to your message, or paste the manifest into the form.",
    },
    {
      typed: "create|replace",
      command: (line) => (line.flags.some(([name]) => /^(?:f|filename)$/.test(name)) ? "apply" : null),
      flags: harmless("f filename R recursive save-config"),
      note: "The bot reads no path or URL, so paste the manifest into the form. It is applied: a missing object is created, and an existing one keeps the fields that others set.",
    },
    {
      typed: "auth can-i",
      command: (line) => (flagValue(line, "as", "as-group") === undefined ? null : "help can-i"),
      instead: "The bot can't ask the cluster about the rights of another account.",
    },
    {
      typed: "auth can-i",
      command: canI,
      flags: implied("list"),
      note: "This is what you may do through the bot.",
    },
    { typed: "auth whoami", command: "whoami" },
    { typed: "version", command: "versions" },
    { typed: "cluster-info", command: "status" },
    {
      typed: "config",
      command: "status",
      instead: "The bot can't see your kubeconfig, and has no current context. Give --context and -n with each line.",
      isFinal: true,
    },
    {
      typed: "wait",
      command: ({ words: [kind = "", ...names] }) => `get ${kind} ${names.join(",")}`,
      flags: implied("all"),
      note: "The bot does not wait: this is the state now.",
    },
    { typed: "explain", command: "help get", instead: "The bot can't show the documentation of fields." },
    {
      typed: "proxy",
      command: "help grant",
      instead:
        "kubectl proxy needs no grant: it runs on your machine, with the rights that you have. For a filled-in grant to reach a Service, send its kubectl port-forward line.",
    },
    {
      typed: "exec|attach|debug|cp|port-forward|run",
      command: "help grant",
      instead: "Chat opens no shell or port, and copies no file.",
      advice: ownKubectlAdvice,
    },
    {
      typed: "create|edit|replace|expose|set",
      command: ({ words: [what = ""] }) => (/^(?:env|resources|config)$/i.test(what) ? null : "help apply"),
      instead:
        "Here such a change is a manifest for `/ops apply`. Images, variables, resources and ConfigMaps have commands: `/ops help set`. So do replicas, autoscalers and volumes: `/ops help scale`, `/ops help autoscale`, `/ops help expand`.",
    },
  ],
};
