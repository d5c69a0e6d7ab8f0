// Describes the causes of a diagnosis for watches, which post one message for each.

import { distinctBy } from "../../core/lists.ts";
import type { DiagnosedProblem } from "../../core/messages/message.ts";
import { normalizeErrorText } from "../../core/text/wording.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { SymptomKind } from "../../kubernetes/health/symptom.ts";
import type { Diagnosis, RootCause } from "../diagnose.ts";
import type { ObjectName } from "../object-names.ts";
import { hintWeightThreshold } from "../rank.ts";
import { signalCauseSlugs } from "./causes-for-requests.ts";
import { nextStepParts } from "./render.ts";

const maxEvidence = 3;

/** Alerts, metrics and databases are left out, because no change in the cluster would tell a watch that they are over. */
export function problemsForWatches({ causes }: Diagnosis, cluster: string): readonly DiagnosedProblem[] {
  const withCluster = ({ kind, namespace, name }: ObjectName) => ({ cluster, kind, namespace, name });
  return causes
    .filter((cause) => cause.workloads.length > 0 && (!isOutside(cause) || cause.explains.length > 0))
    .map((cause) => ({
      root: cause.origin ?? objectKey(cause.subject),
      object: withCluster(cause.subject),
      slug: cause.cause,
      symptoms: listSymptoms(cause),
      harms: cause.harms.map(({ workload, symptoms, health: { desired, ready, inService } }) => ({
        workload,
        pods: symptoms.map(({ pod }) => pod),
        desired,
        ready,
        inService,
      })),
      says: cause.message,
      fault: cause.fault ?? cause.message,
      since: cause.since,
      waitMs: minDurationMs(cause),
      workloads: cause.workloads.map(withCluster),
      entrances: cause.entrances.map(withCluster),
      evidence: cause.evidence
        .filter((entry) => entry.isInSummary !== true)
        .slice(0, maxEvidence)
        .map((entry) => entry.message),
      steps: nextStepParts(cause, cluster),
      ...releaseField(cause),
    }));
}

const isOutside = ({ cause, database }: RootCause): boolean =>
  signalCauseSlugs.includes(cause) || database !== undefined;

/** One fault can alternate between two symptoms, so both are reported as the same one. */
const canonicalSymptom: Readonly<Partial<Record<SymptomKind, SymptomKind>>> = {
  restarts: "crash-loop",
  flapping: "not-ready",
};

function listSymptoms(cause: RootCause): DiagnosedProblem["symptoms"] {
  const crash = [cause, ...cause.explains].find((finding) => finding.cause === "container-crashes");
  const exitCode = crash?.exitCode?.toString();
  const why = crash?.evidence.find(({ logged, weight }) => weight > 0 && logged !== undefined)?.logged ?? "";
  const crashDetails = exitCode === undefined ? [] : [exitCode, normalizeErrorText(why)].filter((part) => part !== "");
  const paths = cause.harms
    .flatMap(({ symptoms }) => symptoms)
    .filter(({ level }) => level !== "recovering")
    .map(({ kind, reason }): readonly string[] => {
      const general = canonicalSymptom[kind] ?? kind;
      if (general === "cannot-start") return [general, /Image|Registry/.test(reason) ? "image" : "container"];
      return general === "crash-loop" ? [general, ...crashDetails] : [general];
    });
  return distinctBy(paths, (path) => path.join());
}

const objectKey = ({ namespace, kind, name }: ObjectName): string => `${namespace}/${kind}/${name}`;

function releaseField({ evidence }: RootCause): Pick<DiagnosedProblem, "release"> {
  const release = evidence.find((entry) => entry.release !== undefined)?.release;
  return release === undefined ? {} : { release: { ...release, workload: objectKey(release.workload) } };
}

const minDurationMs = ({ mayBeRoutine, weight }: RootCause): number =>
  mayBeRoutine === true ? 10 * minuteMs : weight < hintWeightThreshold ? 5 * minuteMs : 0;
