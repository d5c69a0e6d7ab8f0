// Translates the command lines of argocd.

import { escapeValue } from "../../../core/verbs/value-quoting.ts";
import {
  alwaysOff,
  flagValue,
  harmless,
  implied,
  type Line,
  type SideEffect,
  suspensionNote,
  type Tool,
  type Translation,
  type WorkloadFilter,
} from "./line.ts";

/** Argo CD writes `NAME` or `NAMESPACE/NAME`. With its kind, the name can't mean a namespace or an app of Flux. */
const application = (name: string): string => name.replace(/[^/]*$/, "application/$&");

/** `{}` is the application. */
const ofApp =
  (command: string) =>
  ({ words: [name, other] }: Line): string | null =>
    name === undefined || other !== undefined ? null : command.replace("{}", () => application(name));

const isWhole = (line: Line): boolean => /^(?:json|yaml|name)$/.test(flagValue(line, "o", "output") ?? "");

const verbBySyncPolicy = new Map([
  ["none", "suspend"],
  ["manual", "suspend"],
  ["automated", "unsuspend"],
  ["auto", "unsuspend"],
]);

/** Here `--namespace` is the workload's, and `--app-namespace` the app's. */
const workloadFilter = (line: Line, nameFlag: string): WorkloadFilter => ({
  group: flagValue(line, "group") ?? "",
  kind: flagValue(line, "kind") ?? "",
  namespace: flagValue(line, "namespace") ?? "",
  name: flagValue(line, nameFlag) ?? "",
});

/** Argo CD's server does the same: it sets this annotation, which the controller removes after it has compared. */
function refresh(line: Line): SideEffect | null {
  const isOn = (name: string): boolean => flagValue(line, name) === null || flagValue(line, name) === "true";
  if (!isOn("refresh") && !isOn("hard-refresh")) return null;

  const isHard = isOn("hard-refresh");
  const patch = { metadata: { annotations: { "argocd.argoproj.io/refresh": isHard ? "hard" : "normal" } } };
  const start = ofApp("patch {}")(line);
  if (start === null) return null;
  return {
    note: "This is Argo CD's last comparison. A refresh is a change, and may start an automated sync.",
    label: isHard ? "Request a hard refresh" : "Request a refresh",
    command: `${start} --type merge --patch ${escapeValue(JSON.stringify(patch))}`,
  };
}

const reads: readonly Translation[] = [
  { typed: "app|apps list|ls", command: "apps --kind argocd" },
  {
    typed: "app get",
    command: (line) => {
      const [name, namespace] = (line.words[0] ?? "").split("/").reverse();
      return isWhole(line) ? `get applications.argoproj.io ${name} ${namespace ? `-n ${namespace}` : ""}` : null;
    },
    sideEffect: refresh,
  },
  {
    typed: "app get|resources|status",
    command: ofApp("apps {} --objects"),
    flags: implied("show-operation"),
    sideEffect: refresh,
  },
  {
    typed: "app diff",
    command: ofApp("apps {} --objects"),
    note: "It shows which objects differ from Git. Only Argo CD's own server knows the fields.",
    sideEffect: refresh,
  },
  { typed: "app wait", command: ofApp("apps {} --objects"), note: "The bot does not wait: this is the state now." },
  { typed: "app history", command: ofApp("apps {} --history") },
  {
    typed: "app manifests",
    command: ofApp("apps {} --objects"),
    instead: "The bot can't show what Argo CD has rendered. It lists the app's objects, which you can then describe.",
  },
  {
    typed: "app logs",
    command: ofApp("logs {}"),
    workload: (line) => workloadFilter(line, "name"),
    valueFlags: "name namespace group c container tail since-seconds until-time filter",
    switches: "p",
    flags: { namespace: () => null, c: "--container {}", p: "--previous", "since-seconds": "--since {}s" },
  },
  { typed: "proj list", command: "get appprojects.argoproj.io" },
  { typed: "proj get", command: "describe appproject/{1} --yaml" },
  { typed: "proj windows|role list", command: "describe appproject/{1} --yaml" },
  { typed: "appset list", command: "get applicationsets.argoproj.io" },
  { typed: "appset get", command: "describe applicationset/{1} --yaml" },
];

const changes: readonly Translation[] = [
  { typed: "app sync", command: ofApp("sync {}"), flags: { ...alwaysOff("prune force replace"), revision: "--to {}" } },
  {
    typed: "app actions run",
    command: ({ words: [name, action] }) => (name && action === "restart" ? `restart ${application(name)}` : null),
    workload: (line) => workloadFilter(line, "resource-name"),
    valueFlags: "namespace group",
    // Several workloads are refused, so `--all` can only mean the one.
    flags: { ...implied("all"), namespace: () => null },
  },
  { typed: "appset delete", command: "delete applicationsets.argoproj.io/{1}", flags: implied("y yes") },
  { typed: "app terminate-op", command: ofApp("sync {} --terminate") },
  {
    typed: "app rollback",
    command: ({ words: [name, id = "previous"] }) => (name ? `apps ${application(name)} --id ${id}` : null),
    note: "Nothing is requested until you press the button.",
  },
  {
    typed: "app set",
    valueFlags: "for",
    command: (line) => {
      const verb = verbBySyncPolicy.get(flagValue(line, "sync-policy") ?? "");
      return verb === undefined ? null : ofApp(`${verb} {}`)(line);
    },
    note: (line) =>
      verbBySyncPolicy.get(flagValue(line, "sync-policy") ?? "") === "suspend" ? suspensionNote(line) : "",
  },
];

export const argocd: Tool = {
  names: ["argocd", "argo"],
  valueFlags: `o output revision timeout p project l selector server sync-policy N app-namespace resource kind resource-name
    kube-context local strategy retry-limit port-forward-namespace`,
  flags: {
    ...harmless("o output grpc-web insecure plaintext core timeout retry-limit async health sync refresh hard-refresh"),
    l: "--selector {}",
    N: "-n {}",
    "app-namespace": "-n {}",
    "kube-context": "--cluster {}",
    // It picks among the app's objects, and the bot's flag of that name among apps.
    name: () => null,
  },
  translations: [
    ...reads,
    ...changes,
    {
      typed: "app sync|wait",
      command: "apps --kind argocd",
      instead: "The bot can't take several apps in one command. Send a line for each.",
    },
    {
      typed: "app actions|logs",
      command: "apps --kind argocd",
      instead: "The bot can't do more with an app's workload than restart it or show its log, for one app at a time.",
    },
    {
      typed: "app create|delete|set|unset|edit|patch",
      command: "apps",
      instead: "The bot can't change an app's definition in this way. Send kubectl's line for the Application instead.",
    },
    {
      typed: "login|logout|context|account|repo|repocreds|cluster|cert|admin|version",
      command: "apps --kind argocd",
      instead:
        "The bot can't call Argo CD's server. It reads applications from the cluster, and needs no login for it.",
      isFinal: true,
    },
  ],
};
