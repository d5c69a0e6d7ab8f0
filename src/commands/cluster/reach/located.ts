// Defines what the other end of a connection turned out to be.
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { Place } from "./destination.ts";
import type { Reader } from "./reader.ts";
import { type Doubt, type Step, step } from "./report.ts";

export type Callee =
  /** `hostname` picks one endpoint of a headless Service. `address` is the cluster IP that was asked for. */
  | { readonly kind: "service"; readonly service: KubeObject; readonly hostname?: string; readonly address?: string }
  /** A workload or a pod. `address` is the one of a pod's addresses that was asked for. */
  | { readonly kind: "workload"; readonly workload: KubeObject; readonly address?: string }
  /** `address` is "" for a host name. */
  | { readonly kind: "outside"; readonly address: string }
  | { readonly kind: "loopback" };

export interface Located {
  /** null if the name leads nowhere, or to something that could not be read. */
  readonly callee: Callee | null;
  readonly step: Step;
  /** Which kind of name the pod has to look up, if any. */
  readonly lookup?: "cluster" | "outside";
  /** What a program in the pod would connect to. */
  readonly host?: string;
  readonly doubts?: readonly Doubt[];
  /** Other places that the person may have meant. */
  readonly instead?: readonly Place[];
}

export function unreadable(reader: Reader, subject: string, { message }: Pick<Refusal, "message">): Located {
  reader.noteUnread(`${subject}: ${message}`);
  return { callee: null, step: step("Name", "unknown", "What it leads to could not be read.") };
}

/** Puts a sentence before those of the name's step. */
export const withFirstSentence = (sentence: string, located: Located): Located => ({
  ...located,
  step: { ...located.step, sentences: [sentence, ...located.step.sentences] },
});

/** Softens “there is no such Service” for a name with a dot, and offers to judge it as an outside name. */
export function unlessOutside(host: string, located: Located): Located {
  if (!host.includes(".") || host.endsWith(".")) return located;
  const sentence = "If it is an outside name, end it with a dot.";
  return {
    ...located,
    step: step("Name", "unlikely", ...located.step.sentences, sentence),
    instead: [...(located.instead ?? []), { kind: "host", host: `${host}.` }],
  };
}
