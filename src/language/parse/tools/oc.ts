// Translates the command lines of OpenShift's oc. It has kubectl's commands, and some of its own.

import { kubectl } from "./kubectl.ts";
import type { Tool, Translation } from "./line.ts";

/** Under `oc adm`, these are kubectl's commands of the same name. */
const ofAdmins: readonly Translation[] = kubectl.translations
  .filter(({ typed }) => /^(?:drain|cordon|uncordon|top)$/.test(typed))
  .map((translation) => ({ ...translation, typed: `adm ${translation.typed}` }));

export const oc: Tool = {
  ...kubectl,
  names: ["oc"],
  translations: [
    ...ofAdmins,
    { typed: "adm taint", command: "help patch", instead: "The bot takes a taint without “adm”: send “oc taint …”." },
    {
      typed: "adm",
      command: "help",
      instead: "The bot can't run “oc adm”, except for drain, cordon, uncordon and top.",
      isFinal: true,
    },
    {
      typed: "login|logout",
      command: "whoami",
      instead: "The bot needs no login of oc. It knows you from Slack.",
      isFinal: true,
    },
    {
      typed: "project",
      command: "get namespaces",
      instead: "The bot has no current project. Give -n with each line.",
      isFinal: true,
    },
    {
      typed: "rsh",
      command: "help exec",
      instead: "The bot can't run “oc rsh”. Send “oc exec -it POD -- sh”, or “oc exec POD -- COMMAND”.",
    },
    {
      typed: "rollout latest|retry|cancel",
      command: "help",
      instead: "The bot can't start, retry or cancel the rollout of a DeploymentConfig.",
      isFinal: true,
    },
    { typed: "projects", command: "get namespaces" },
    { typed: "whoami", command: "whoami" },
    { typed: "status", command: "status" },
    ...kubectl.translations,
  ],
};
