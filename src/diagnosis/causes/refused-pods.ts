// Finds pods that the API server refuses to create, and classifies the refusal by its message.

import { redactAndShorten } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { findUncreated, type UncreatedPods } from "../creation.ts";
import { faultFields, type NextStep } from "../finding.ts";
import { nameOf, type ObjectName } from "../object-names.ts";
import { pickTemplateFields, rollbackSteps, type TemplateFieldPicker } from "../release.ts";
import { withinLimitRangeStep } from "../resource-steps.ts";
import type { Snapshot } from "../snapshot.ts";
import { quotaPatchCommand, quotaText, securityContextYaml } from "./refused-pods-fixes.ts";

/** Sources: k8s.io/apiserver pkg/admission, k8s.io/kubernetes plugin/pkg/admission, k8s.io/pod-security-admission. */
interface RefusalCause extends Pick<Cause, "slug" | "layer" | "means" | "fix"> {
  readonly pattern: RegExp;
  readonly dependsOn?: TemplateFieldPicker;
  readonly describe: (match: RegExpExecArray) => string;
  /** The object to fix, if it is not the workload. */
  readonly object?: (match: RegExpExecArray) => Pick<ObjectName, "kind" | "name">;
  readonly next: (match: RegExpExecArray, uncreated: UncreatedPods, snapshot: Snapshot) => readonly NextStep[];
}

const resourceFields = pickTemplateFields(["resources", "priorityClassName"], ["resources"]);

const refusalCauses: readonly RefusalCause[] = [
  // This comes first, because a policy's message may quote any of the others.
  {
    slug: "policy-refuses-pods",
    layer: "configuration",
    pattern:
      /(?:admission webhook|ValidatingAdmissionPolicy) ["']([^"']+)["'](?: with binding '[^']+')? denied (?:the )?request:?\s*(.*)/s,
    means: "An admission policy of the cluster, such as Kyverno's or Gatekeeper's, does not allow the pods.",
    fix: "Change what the policy names, or ask its owner for an exception.",
    describe: ([, name = "", why = ""]) =>
      `${name} does not allow them${why.trim() === "" ? "" : `: ${firstLine(why)}`}`,
    next: () => [],
  },
  {
    slug: "quota-exceeded",
    dependsOn: resourceFields,
    layer: "quota",
    pattern: /exceeded quota: (\S+), requested: (\S+), used: (\S+), limited: (\S+)/,
    means: "A ResourceQuota of the namespace has no room for more pods.",
    fix: "Raise the quota, or scale something else in the namespace down.",
    describe: ([, name = "", requested = "", used = "", limited = ""]) =>
      `the quota ${name} has no room for ${requested}: ${quotaText(used, limited)} used`,
    object: ([, name = ""]) => ({ kind: "ResourceQuota", name }),
    next: (match, uncreated) => [
      { kind: "edit", message: "To make room for them:", paste: quotaPatchCommand(match, uncreated) },
    ],
  },
  {
    slug: "quota-needs-requests",
    dependsOn: resourceFields,
    layer: "quota",
    pattern: /failed quota: (\S+): must specify (.+)/,
    means: "A ResourceQuota counts an amount that the pods don't declare, so none may be created.",
    fix: "Declare it for each container, or give the namespace a LimitRange with defaults.",
    describe: ([, name = "", detail = ""]) => `the quota ${name} wants them to declare ${detail}`,
    next: () => [
      { kind: "edit", message: "Add the missing resources to the containers, or defaults as a LimitRange." },
    ],
  },
  {
    slug: "limit-range-refuses",
    dependsOn: resourceFields,
    layer: "quota",
    pattern:
      /((?:minimum|maximum) \S+ usage per \w+ is [^,.\]]+(?:, but \w+ is [^,\]]+)?|\S+ max limit to request ratio[^\]]+)/,
    means: "A LimitRange of the namespace does not allow what the containers declare.",
    fix: "Change the containers' resources, or the LimitRange.",
    describe: ([, detail = ""]) => `the namespace's LimitRange does not allow their resources: ${detail}`,
    next: (_, { workload, reported }, snapshot) => {
      const byHand = "Change resources of the containers to stay within the LimitRange.";
      return [withinLimitRangeStep({ snapshot, workload, byHand }, reported)];
    },
  },
  {
    slug: "pod-security-refuses",
    dependsOn: pickTemplateFields(
      ["securityContext", "volumes", "hostNetwork", "hostPID", "hostIPC"],
      ["securityContext", "ports"],
    ),
    layer: "configuration",
    pattern: /violates PodSecurity "([^":]+)[^"]*": (.+)/,
    means: "Pod security admission of the namespace does not allow pods with these settings.",
    fix: "Give the pods the settings that it names, or the namespace another level.",
    describe: ([, level = ""]) => `the namespace's pod security level “${level}” forbids them`,
    next: ([, , detail = ""]) => {
      const paste = securityContextYaml(detail);
      return paste === "" ? [] : [{ kind: "edit", message: "Give each container:", paste }];
    },
  },
  {
    slug: "missing-service-account",
    dependsOn: pickTemplateFields(["serviceAccountName"]),
    layer: "configuration",
    pattern: /error looking up service account ([^/\s]+)\/([^:\s]+)/,
    means: "Pods are to run as a service account that does not exist.",
    fix: "Create it, or correct serviceAccountName.",
    describe: ([, , name = ""]) => `the service account ${name} does not exist`,
    object: ([, , name = ""]) => ({ kind: "ServiceAccount", name }),
    next: ([, namespace = "", name = ""]) => [
      { kind: "edit", message: "Create it:", paste: `kubectl create serviceaccount ${name} --namespace ${namespace}` },
    ],
  },
];

/** Other causes report these: an unreachable webhook, and a namespace that is being deleted. */
const reportedElsewhere = /failed calling webhook|because it is being terminated/;

const defineCause = ({ pattern, describe, object, next, dependsOn, ...docs }: RefusalCause): Cause => ({
  ...docs,
  shownBy: "The API server's own words in the workload's status or events.",
  find: (snapshot) =>
    findUncreated(snapshot).flatMap((uncreated) => {
      const match = pattern.exec(uncreated.reported);
      if (match === null || refusalCauses.find((other) => other.pattern.test(uncreated.reported))?.pattern !== pattern)
        return [];
      const on = nameOf(uncreated.workload);
      const [objectToFix, release] = [object?.(match), uncreated.release(dependsOn)];
      return [
        {
          object: objectToFix === undefined ? on : { ...on, ...objectToFix },
          since: uncreated.since,
          harmed: [on],
          ...faultFields("New pods can't be created", describe(match)),
          evidence: [{ message: uncreated.reported, weight: 90 }, ...(release?.evidence ?? [])],
          next: [...rollbackSteps(release, uncreated.workload), ...next(match, uncreated, snapshot)],
        },
      ];
    }),
});

const classFieldsFor = (text: string): TemplateFieldPicker | undefined =>
  /PriorityClass|RuntimeClass/.test(text) ? pickTemplateFields(["priorityClassName", "runtimeClassName"]) : undefined;

const otherRefusal: Cause = {
  slug: "pods-not-created",
  layer: "rollout",
  means: "The API server refuses a workload's pods for a reason that no other cause names.",
  shownBy: "The API server's own words in the workload's status or events.",
  fix: "Change what it names.",
  find: (snapshot) =>
    findUncreated(snapshot)
      .filter(
        ({ reported }) =>
          !reportedElsewhere.test(reported) && !refusalCauses.some((cause) => cause.pattern.test(reported)),
      )
      .map((uncreated) => ({ uncreated, release: uncreated.release(classFieldsFor(uncreated.reported)) }))
      .map(({ uncreated, release }) => ({
        object: nameOf(uncreated.workload),
        since: uncreated.since,
        harmed: [nameOf(uncreated.workload)],
        ...faultFields(
          "New pods can't be created",
          firstLine(uncreated.reported.replace(/^pods "[^"]*" is forbidden: /, "")),
        ),
        evidence: [{ message: uncreated.reported, weight: 80, isInSummary: true }, ...(release?.evidence ?? [])],
        next: [
          ...rollbackSteps(release, uncreated.workload),
          { kind: "run", label: "Events", verb: "events", on: nameOf(uncreated.workload) },
        ],
      })),
};

export const refusedPodCauses: readonly Cause[] = [...refusalCauses.map(defineCause), otherRefusal];

const firstLine = (text: string): string => redactAndShorten(text.trim().split("\n")[0] ?? "", 160);
