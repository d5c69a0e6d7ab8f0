// Translates the command lines of flux.

import type { Json } from "../../../core/json/json.ts";
import { fluxResourceByWords } from "../../../core/kube/flux-resources.ts";
import { appResources } from "../../../core/kube/gitops-app.ts";
import { escapeValue } from "../../../core/verbs/value-quoting.ts";
import { flagValue, harmless, implied, type Line, suspensionNote, type Tool, type Translation } from "./line.ts";

const table = (typed: string, kind: string): Translation => ({
  typed: `get ${typed}`.trim(),
  command: ({ words: [name] }) => `apps --kind ${kind} ${name === undefined ? "" : `--name ${name}`}`,
  flags: {
    ...implied("A all-namespaces"),
    "status-selector": (value) => (/^ready=false$/i.test(value) ? "--not-ready" : null),
  },
});

const named =
  (start: string) =>
  ({ words: [name, other] }: Line): string | null =>
    name === undefined || other !== undefined ? null : `${start}/${name}`;

const ofKinds = [...fluxResourceByWords].flatMap(([typed, resource]): readonly Translation[] => [
  table(typed, resource.split(".")[0] ?? ""),
  { typed: `export ${typed}`, command: named(`describe --yaml ${resource}`) },
  { typed: `export ${typed}`, command: `get ${resource} {1} --output yaml`, flags: implied("all") },
  { typed: `delete ${typed}`, command: named(`delete ${resource}`), flags: implied("s silent") },
]);

/** Makes the writes of Flux's own program. Apps have verbs of their own. */
const ofSources = [...fluxResourceByWords]
  .filter(([, resource]) => !appResources.includes(resource))
  .flatMap(([typed, resource]): readonly Translation[] => {
    const patch = (line: Line, flags: string) => named(`patch ${resource}`)(line)?.concat(` ${flags}`) ?? null;
    const merge = (body: Json): string => `--type merge --patch ${escapeValue(JSON.stringify(body))}`;
    const requestAt = (now: number) => ({ "reconcile.fluxcd.io/requestedAt": new Date(now).toISOString() });
    return [
      {
        typed: `reconcile ${typed}`,
        command: (line) =>
          line.now === undefined ? null : patch(line, merge({ metadata: { annotations: requestAt(line.now) } })),
        note: "This asks Flux to fetch now, and does not wait for it. `/ops sync APP` fetches too, and waits.",
      },
      { typed: `suspend ${typed}`, command: (line) => patch(line, merge({ spec: { suspend: true } })) },
      { typed: `resume ${typed}`, command: (line) => patch(line, merge({ spec: { suspend: false } })) },
    ];
  });

const ofApps = ["kustomization|kustomizations|ks", "helmrelease|helmreleases|hr"].flatMap((typed) => {
  const [kind] = typed.split("|");
  return [
    { typed: `reconcile ${typed}`, command: named(`sync ${kind}`), flags: implied("with-source reset") },
    { typed: `suspend ${typed}`, command: named(`suspend ${kind}`), note: suspensionNote },
    { typed: `resume ${typed}`, command: named(`unsuspend ${kind}`) },
    {
      typed: `reconcile|suspend|resume ${typed}`,
      command: `apps --kind ${kind}s`,
      instead: "The bot can't take several apps in one command. Send a line for each.",
    },
    { typed: `debug ${typed}`, command: named(`describe --yaml ${kind}`), flags: implied("show-status") },
    {
      typed: `tree ${typed}`,
      command: named(`apps --objects ${kind}`),
      note: "The objects of its child apps are not listed.",
    },
  ];
});

const controllers = ["source", "kustomize", "helm", "notification", "image-reflector", "image-automation"];

/** The flags that filter, with their keys in the order of a controller's JSON line. */
const logKeys = [
  ["level", "level"],
  ["controllerKind", "kind"],
  ["namespace", "n", "namespace"],
  ["name", "name"],
];

function logs(line: Line): string {
  const filters = logKeys.flatMap(([key, ...flags]) => {
    const value = flagValue(line, ...flags) ?? "";
    return /^[\w.-]+$/.test(value) ? `\\b${key}.:.${value.replaceAll(".", "\\.")}\\x22` : [];
  });
  const selector = `app in (${controllers.map((name) => `${name}-controller`).join(",")})`;
  const grep = filters.length === 0 ? "" : `--grep (?i)${filters.join(".*")}`;
  return `logs --selector "${selector}" -n ${flagValue(line, "flux-namespace") ?? "flux-system"} ${grep}`;
}

export const flux: Tool = {
  names: ["flux"],
  valueFlags: `n namespace context kubeconfig timeout kind name level since tail for types status-selector l label-selector
    flux-namespace path api-version o output`,
  flags: {
    ...harmless("timeout w watch verbose wait"),
    A: "--all-namespaces",
    context: "--cluster {}",
    l: "--selector {}",
    "label-selector": "--selector {}",
  },
  translations: [
    ...ofKinds,
    ...ofApps,
    ...ofSources,
    table("all", "flux"),
    table("source|sources all", "sources"),
    table("image|images all", "images"),
    { typed: "get sources|images", command: "apps --kind {0}", flags: implied("A all-namespaces") },
    { typed: "stats", command: "apps --kind flux", note: "It lists the objects, without their sizes." },
    {
      typed: "check|version",
      command: "get deployments --selector app.kubernetes.io/part-of=flux --wide",
      note: "These are Flux's controllers and their images. Its CRDs are not checked.",
    },
    { typed: "reconcile source", command: "apps", instead: "Syncing an app fetches its source too." },
    {
      typed: "trace",
      command: (line) => `owner ${[flagValue(line, "kind") ?? [], ...line.words].flat().slice(0, 2).join("/")}`,
    },
    {
      typed: "events",
      command: (line) => (flagValue(line, "for") ? `events ${flagValue(line, "for")?.toLowerCase()}` : null),
    },
    { typed: "events", command: "events", note: "These are the events of all objects, not only of Flux's." },
    { typed: "logs", command: logs, flags: { ...implied("A all-namespaces"), n: () => null, namespace: () => null } },
    { typed: "build|diff", command: "apps --kind flux", instead: "The bot can't read your files.", isFinal: true },
    {
      typed: "bootstrap|install|uninstall|create|delete",
      command: "help apply",
      instead: "The bot can't do that in Flux's words. Send a manifest, or kubectl's line for the object.",
      isFinal: true,
    },
  ],
};
