// Translates the command lines of helm.

import { alwaysOff, flagValue, harmless, implied, type Line, type Tool, waiting } from "./line.ts";
import { helmSyntax } from "./syntax.ts";

const isLocal = (chart: string): boolean => /^[./~]|\.tgz$|^charts?\/|^[^:]*\/.*\/|\/$/.test(chart);

const withRevision = (verb: string) => (line: Line) =>
  `${verb} ${line.words[0] ?? ""} ${flagValue(line, "revision") ?? ""}`;

const upgrade =
  (flags: string) =>
  ({ words: [release = "", chart = ""] }: Line) =>
    isLocal(chart) ? null : `helm upgrade ${release} ${flags}`;

/** With --repo, the chart is named by its repository's address. */
function chartOf(line: Line): string | null {
  const [, chart] = line.words;
  if (chart === undefined || isLocal(chart)) return null;
  const repository = flagValue(line, "repo");
  return repository ? `${repository.replace(/\/+$/, "")}/${chart}` : chart;
}

function install(line: Line): string | null {
  const chart = chartOf(line);
  return chart && `helm install ${line.words[0]} ${chart}`;
}

function upgradeOrInstall(line: Line): string | null {
  const chart = chartOf(line);
  const isAsked = [null, "true"].some((on) => flagValue(line, "i", "install") === on);
  return isAsked && chart !== null ? `helm upgrade ${line.words[0]} --or-install ${chart}` : null;
}

/** Without a value to change, nothing would be left of the line. */
function withOwnChart({ words: [release], flags }: Line): string | null {
  return flags.some(([name]) => name === "set" || name === "set-string") ? `helm upgrade ${release}` : null;
}

const upgradeFlags = harmless("i install cleanup-on-fail");
const installFlags = { ...implied("i install"), ...harmless("cleanup-on-fail hide-notes render-subchart-notes") };

/** Revision 0 stands for the previous one, as no revision does. */
const rollback = ({ words }: Line): string =>
  `helm rollback ${words.length === 2 && words[1] === "0" ? words[0] : words.join(" ")}`;

const statuses = ["deployed", "failed", "pending", "superseded", "uninstalled", "uninstalling"];

/** Helm's filter is a regular expression, and the bot's a part of the name. */
const filter = (value: string): string | null => (/^[\w-]+$/.test(value) ? `--filter ${value}` : null);

const noLocalChart = "The bot can't read a chart from your files.";
const keepsChart = "The release keeps its own chart and its other values.";

export const helm: Tool = {
  ...helmSyntax,
  flags: {
    ...implied("reuse-values"),
    ...waiting("wait"),
    ...alwaysOff("force recreate-pods reset-values"),
    ...harmless("o output wait-for-jobs timeout debug logs"),
    "kube-context": "--cluster {}",
    A: "--all-namespaces",
  },
  translations: [
    {
      typed: "list|ls",
      command: "helm list",
      flags: {
        ...implied("a all"),
        ...Object.fromEntries(statuses.map((status) => [status, `--status ${status}`])),
        filter,
        f: filter,
      },
    },
    { typed: "history|hist", command: "helm history {1}" },
    {
      typed: "get values",
      command: withRevision("helm values"),
      flags: { a: "--all", o: (value) => (value === "yaml" ? "" : null) },
    },
    { typed: "get manifest", command: withRevision("helm manifest") },
    { typed: "get hooks", command: withRevision("helm manifest --hooks") },
    {
      typed: "get all",
      command: withRevision("helm manifest"),
      note: "This is only the manifest. Add --hooks for its hooks. For its values: `/ops helm values RELEASE`",
    },
    { typed: "get metadata", command: "helm status {1}" },
    {
      typed: "get notes",
      command: "helm status {1}",
      instead: "The bot can't show a release's notes, because charts print passwords there.",
    },
    { typed: "diff revision", command: "helm diff {*}" },
    { typed: "diff rollback", command: (line) => `${rollback(line)} --dry-run` },
    { typed: "diff upgrade", command: upgrade("--dry-run"), harmlessWords: [1], note: keepsChart },
    { typed: "status|test|values", command: "helm {0} {1}" },
    { typed: "rollback", command: rollback },
    {
      typed: "upgrade",
      command: upgradeOrInstall,
      note: `${keepsChart} If there is none, it is installed.`,
      isRemark: true,
      flags: installFlags,
    },
    { typed: "upgrade", command: upgrade(""), note: keepsChart, harmlessWords: [1], flags: upgradeFlags },
    ...["upgrade", "diff upgrade"].map((typed) => ({
      typed,
      command: withOwnChart,
      note: `${noLocalChart} This takes the release's own chart and its other values.`,
      doubtfulWords: [1],
      flags: upgradeFlags,
    })),
    { typed: "install", command: install, switches: "server-side", flags: installFlags },
    {
      typed: "install",
      command: ({ words }) => (words.length === 1 && !isLocal(words[0] ?? "") ? "help helm install" : null),
      instead: "An installation needs a release's name and a chart. The bot generates no name.",
    },
    ...["install", "upgrade", "diff upgrade", "template|lint|package|dependency|dep"].map((typed) => ({
      typed,
      command: typed === "install" ? "help helm install" : "help helm upgrade",
      instead: `${noLocalChart} Publish it in a configured repository, or attach the output of helm template to \`/ops apply\`.`,
    })),
    {
      typed: "uninstall|delete|del|un",
      command: "helm uninstall {1}",
      flags: {
        ...implied("purge"),
        ...harmless("ignore-not-found"),
        cascade: (value) => (value === "background" ? "" : null),
      },
    },
    {
      typed: "uninstall|delete|del|un",
      command: "help helm uninstall",
      instead: "The bot uninstalls one release in each request.",
    },
    { typed: "diff", command: "helm diff {*}" },
    {
      typed: "repo|search|show|inspect|pull|registry|plugin|version|env",
      command: "helm list",
      instead: "The bot can't do that. It needs no access to a cluster, so run it on your own machine.",
      isFinal: true,
    },
  ],
};
