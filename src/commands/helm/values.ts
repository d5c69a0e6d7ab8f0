// `helm values`: shows the values of a release's revision, with secrets masked.

import { inSlices } from "../../core/async/steps.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff, optionalParsedWord } from "../../core/verbs/params.ts";
import { findRevision, readRevision, releaseParams } from "../../features/helm/model/release.ts";
import { mergedValuesSteps } from "../../kubernetes/merge-patch.ts";
import { exactYamlSteps } from "../../kubernetes/yaml-text.ts";
import { findReadableRelease, looksAtRelease, readNeeds, textMessage } from "./releases/reading.ts";

export const helmValues = defineRead({
  name: "helm values",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show the values of a Helm release",
  examples: ["helm values blog -n web", "helm values blog 1 -n web --all"],
  params: {
    ...releaseParams,
    revision: optionalParsedWord({ usage: "REVISION", summary: "default: the newest" }, readRevision),
    all: onOff("with the chart's defaults"),
  },
  needs: readNeeds,
  looksAt: looksAtRelease,
  observe: async (ports, args) => {
    const found = await findReadableRelease(ports, args);
    if (isRefusal(found)) return found;
    const head = findRevision(found, args.revision ?? found.newest.revision);
    if (isRefusal(head)) return head;
    const content = await found.helm.content(head);
    if (isRefusal(content)) return content;
    const merged = args.all
      ? await inSlices(() => mergedValuesSteps(content.defaults, content.values))
      : content.values;
    const values = await found.helm.showValues(merged);
    const text = await inSlices(() => exactYamlSteps(values));
    return { title: `Values of ${found.title}, revision ${head.revision}`, text };
  },
  answer: ({ title, text }, { release }) => textMessage(title, `${release}-values.yaml`, text),
});
