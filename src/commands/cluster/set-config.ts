// `set config`: sets and removes keys of a ConfigMap, and restarts the workloads that would not see them.

import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { examplePart } from "../../core/hint.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { optionalKeyValues } from "../../core/verbs/key-values.ts";
import { flag, parsedFlag, target } from "../../core/verbs/params.ts";
import { attachedFile } from "./config/file.ts";
import { formatInFiles } from "./config/in-files.ts";
import { checkImmutable, controlRisks, formatRestoring, formatSetting, formatSlips } from "./config/keys.ts";
import { draftRestarts } from "./config/only-restarts.ts";
import { readPresentKeys } from "./config/present.ts";
import { readRestartChoice } from "./config/restart-choice.ts";
import { undoByCommand } from "./config/undo.ts";
import { editDraft } from "./edits/draft.ts";
import { forFlag, viaFlag } from "./edits/edit-flags.ts";
import { formatKeptParts, fromEnvFileFlag, withEnvFile } from "./edits/env-file.ts";
import { checkOtherOwner } from "./edits/other-owner.ts";

export const setConfig = defineChange({
  name: "set config",
  intent: "apply",
  sets: ({ data, undo }) => (undo === undefined ? (data ?? null) : null),
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  defaultVia: "cluster",
  schema: 1,
  // The restarts are made with the rights of `restart`.
  access: [{ group: "", resource: "configmaps", verbs: ["patch"] }],
  edits: ["data"],
  summary: "Change a ConfigMap, and restart what uses it",
  examples: [
    "set config checkout-settings LOG_LEVEL=debug",
    "set config shop/checkout-settings CURRENCY=USD OLD_URL- because of the new market",
    "set config checkout-settings LOG_LEVEL=debug --restart needed",
  ],
  params: {
    target: target({ kinds: ["configmaps"], scope: "object", label: "ConfigMap", summary: "the ConfigMap" }),
    data: optionalKeyValues({ usage: "KEY=VALUE", summary: "keys and their values; KEY- removes one" }),
    fromFile: flag({ usage: "KEY", summary: "the key that gets the attached file, or a text from a form" }),
    fromEnvFile: fromEnvFileFlag,
    restart: parsedFlag(
      { usage: "all|needed|none", summary: "which users are restarted; needed leaves out those with refreshed files" },
      readRestartChoice,
    ),
    undo: flag({ usage: "REQUEST", summary: "set the values that this request replaced" }),
    for: forFlag,
    via: viaFlag,
  },
  attachment: withEnvFile("data", attachedFile),
  present: { params: ["data"], read: readPresentKeys },
  needs: ["clusters", "manifests", "pastChanges"],
  observe: async (ports, args, context) => {
    if (args.data === undefined && args.undo === undefined)
      return refuse(
        "missing-argument",
        "set config needs KEY=VALUE, or KEY- to remove a key.",
        examplePart(`set config ${fullName(args.target)} LOG_LEVEL=debug`),
      );
    return (await import("./config/observe.ts")).observeConfigMap(ports, args, context);
  },
  decide: ({ live, pairs, warnings }, args, context) => {
    if (context.restarting !== undefined) return draftRestarts(live, context.returning ?? []);
    const wanted = pairs.map(({ key, value }) => ({ path: ["data", key], after: value ?? undefined }));
    const isAllRemoved = pairs.length > 0 && pairs.every(({ value }) => value === null);
    const isRestoring = args.undo !== undefined || context.returning !== undefined;
    const inFiles = isRestoring ? [] : formatInFiles(live, pairs);
    const planned =
      checkOtherOwner(
        live,
        wanted.map(({ path }) => path),
      ) ??
      editDraft(
        {
          live,
          wanted,
          title: (edits) =>
            `${(isRestoring ? formatRestoring : formatSetting)(edits)} in ConfigMap ${formatObjectInProse(live.ref)}`,
          risks: () => controlRisks(live),
          undo: (inverse) => undoByCommand(live, inverse, { ...args, request: context.requestId }),
          alreadySo: isAllRemoved
            ? [`${fullName(live.ref)} has no key ${pairs.map(({ key }) => key).join(" or ")}.`, ...inFiles].join(" ")
            : `${fullName(live.ref)} has these values already.`,
        },
        context,
      );
    if (isRefusal(planned)) return planned;
    const isTyped = (key: string) => args.undo === undefined && key !== args.fromFile;
    const sets = pairs.map(({ key, value }) => (isTyped(key) || value === null ? { key, value } : { key }));
    const highlights = [
      ...warnings,
      ...formatSlips(live, pairs),
      ...inFiles,
      ...formatKeptParts(pairs.filter(({ key }) => isTyped(key))),
    ];
    return checkImmutable(live, planned, context) ?? { ...planned, sets, highlights };
  },
  complete: async (...given) => (await import("./config/complete.ts")).addUsers(...given),
});
