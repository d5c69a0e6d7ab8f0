// Translates the command lines of helm, argocd, flux and gh.

import { flagValue, harmless, implied, type Line, type Tool } from "./line.ts";

const cannot = (what: string): string => `The bot can't ${what}.`;

const isLocal = (chart: string): boolean => /^[./~]|\.tgz$/.test(chart);

export const helm: Tool = {
  names: ["helm"],
  valueFlags:
    "n namespace kube-context o output max revision set set-string version f values timeout filter history-max",
  flags: {
    ...implied("wait reuse-values"),
    ...harmless("o output wait-for-jobs timeout debug logs"),
    "kube-context": "--cluster {}",
    A: "--all-namespaces",
    "dry-run": "--dry-run",
  },
  translations: [
    { typed: "list|ls", command: "helm list", flags: implied("a all") },
    { typed: "history|hist", command: "helm history {1}" },
    {
      typed: "get values",
      command: (line) => `helm values ${line.words[0] ?? ""} ${flagValue(line, "revision") ?? ""}`,
      flags: { a: "--all" },
    },
    { typed: "get manifest|notes|all|metadata|hooks", command: "helm status {1}" },
    { typed: "diff revision|rollback", command: "helm diff {*}" },
    {
      typed: "diff upgrade",
      command: ({ words: [release, chart = ""] }) =>
        isLocal(chart) ? null : `helm upgrade ${release ?? ""} --dry-run`,
      harmlessWords: [1],
    },
    { typed: "status|test|values", command: "helm {0} {1}" },
    { typed: "rollback|diff", command: "helm {0} {*}" },
    {
      typed: "upgrade",
      command: ({ words: [release, chart = ""] }) => (isLocal(chart) ? null : `helm upgrade ${release ?? ""}`),
      note: "The release keeps its own chart.",
      harmlessWords: [1],
      flags: harmless("i install cleanup-on-fail"),
    },
    { typed: "upgrade", command: "help helm upgrade", instead: cannot("read a chart from your files") },
    { typed: "install|uninstall|delete|del", command: "helm list", instead: cannot("install or uninstall a release") },
  ],
};

const withoutNamespace = ({ words: [name = ""] }: Line): string => name;

export const argocd: Tool = {
  names: ["argocd", "argo"],
  valueFlags: "o output revision timeout p project l selector server sync-policy N app-namespace resource kind",
  flags: {
    ...harmless("o output grpc-web insecure timeout async health sync refresh hard-refresh show-operation"),
    "dry-run": "--dry-run",
  },
  translations: [
    { typed: "app|apps list|ls", command: "apps" },
    { typed: "app get|diff|wait|resources|manifests|status", command: "apps {1}" },
    { typed: "app history", command: "history {1}" },
    { typed: "app logs", command: "logs {1}" },
    {
      typed: "app sync",
      command: (line) => (line.words.length > 1 ? null : `sync ${withoutNamespace(line)}`),
      flags: { revision: "--to {}" },
    },
    {
      typed: "app actions run",
      command: ({ words: [app, action] }) => (action === "restart" ? `restart ${app}` : null),
      flags: harmless("kind all"),
    },
    { typed: "app terminate-op", command: "sync {1} --terminate" },
    // Its ids are not the revisions that `rollback --to` takes.
    {
      typed: "app rollback",
      command: (line) => `${line.words.length > 1 ? "history" : "rollback"} ${withoutNamespace(line)}`,
    },
    {
      typed: "app set",
      command: (line) => {
        const verb = new Map([
          ["none", "suspend"],
          ["manual", "suspend"],
          ["automated", "unsuspend"],
          ["auto", "unsuspend"],
        ]).get(flagValue(line, "sync-policy") ?? "");
        return verb === undefined ? null : `${verb} ${withoutNamespace(line)}`;
      },
    },
    { typed: "app create|delete|set|unset|edit|patch", command: "apps", instead: cannot("change an app's definition") },
  ],
};

const fluxApps = "kustomization|kustomizations|ks|helmrelease|helmreleases|hr";

export const flux: Tool = {
  names: ["flux"],
  valueFlags: "n namespace context timeout kind name level since for",
  flags: { ...implied("with-source"), ...harmless("timeout w watch"), A: "--all-namespaces", context: "--cluster {}" },
  translations: [
    { typed: `get ${fluxApps}`, command: "apps {1}" },
    { typed: "get|check|stats|tree", command: "apps" },
    { typed: `reconcile ${fluxApps}`, command: "sync {1}" },
    { typed: `suspend ${fluxApps}`, command: "suspend {1}" },
    { typed: `resume ${fluxApps}`, command: "unsuspend {1}" },
    { typed: "reconcile source", command: "apps", instead: "Syncing an app fetches its source too." },
    { typed: "trace", command: (line) => `owner ${line.words.slice(0, 2).join("/")}` },
    { typed: "events", command: (line) => `events ${flagValue(line, "for")?.toLowerCase() ?? ""}` },
    { typed: "logs", command: "apps" },
  ],
};

export const gh: Tool = {
  names: ["gh"],
  valueFlags: "R repo w workflow b branch s status L limit f F field raw-field r ref j job json u user",
  flags: { ...harmless("L limit json web exit-status v verbose"), R: "--repo {}", b: "--branch {}", r: "--ref {}" },
  translations: [
    {
      typed: "run list|ls",
      command: (line) =>
        `workflows ${flagValue(line, "w", "workflow") ?? ""}${/^fail/.test(flagValue(line, "s", "status") ?? "") ? " --failed" : ""}`,
    },
    {
      typed: "run view|watch",
      command: ({ words: [run] }) => (run === undefined ? "workflows" : `workflow show ${run}`),
      flags: implied("log-failed"),
    },
    { typed: "run rerun|cancel", command: "workflow {0} {1}" },
    { typed: "workflow run", command: "workflow run {1}", flags: { f: "{}", F: "{}", field: "{}", "raw-field": "{}" } },
    { typed: "workflow list|ls|view", command: "workflows {1}" },
    { typed: "pr|issue|repo|release|api", command: "workflows", instead: "Of GitHub, the bot knows only Actions." },
  ],
};
