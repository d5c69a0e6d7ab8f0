// Asks `diagnose` why a run failed or did not start, and keeps the part of its answer that fits a short message.
import { typedName } from "../../../../core/kube/kube.ts";
import type { Button, Message } from "../../../../core/messages/message.ts";
import { plainText } from "../../../../core/messages/plain-text.ts";
import type { Series } from "./series.ts";
import type { Failure } from "./verdict.ts";

export type Cause = {
  readonly says: string;
  readonly evidence: readonly string[];
  readonly fixes: readonly Pick<Button, "label" | "value">[];
};

const maxEvidence = 2;
const maxFixes = 2;

/** Returns null where `diagnose` knows no more than the status, and for a validation, whose log may quote a row. */
export function diagnoseCommand({ kind, source, runs }: Series, { run }: Failure): string | null {
  const { ref } = runs.find(({ name }) => name === run)?.live ?? source;
  if (kind === "validation" || !["batch", "sparkoperator.k8s.io"].includes(ref.kind.group)) return null;
  // Given the schedule, `diagnose` would explain another run.
  return run !== "" && ref.name !== run ? null : `diagnose ${typedName(ref)}`;
}

/** The likeliest cause, with the lines and buttons that follow it. */
export function findCause({ gist, parts }: Message): Cause | null {
  const [first] = gist?.causes ?? [];
  if (first === undefined || first.isRisk) return null;
  const below = parts.slice(parts.findIndex((part) => part.kind === "text" && part.text[0] === "1. ") + 1);
  const end = below.findIndex(({ kind }) => kind !== "small");
  const evidence = below
    .slice(0, Math.max(0, end))
    .flatMap((part) => (part.kind === "small" ? plainText(part.text) : []));
  const offered = first.offers.filter(({ verb }) => !/^(run|logs|spark logs|events|diagnose)$/.test(verb));
  const fixes = below
    .flatMap((part) => (part.kind === "buttons" ? part.buttons : []))
    .filter(({ value }) => offered.some(({ command }) => command === value))
    .map(({ label, value }) => ({ label, value }));
  return { says: first.says, evidence: evidence.slice(0, maxEvidence), fixes: fixes.slice(0, maxFixes) };
}
