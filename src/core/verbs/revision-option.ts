// Describes a revision of a workload or a Helm release as an option of a form.

import type { FieldOption } from "../ports/surface.ts";
import { formatDurationInOneUnit } from "../time/duration.ts";

interface RevisionDescription {
  readonly revision: number;
  /** Its images, or its chart. */
  readonly runs: readonly string[];
  /** 0 if unknown. */
  readonly createdAt: number;
  readonly isCurrent: boolean;
  /** A phrase that follows "It", such as "was rolled back". */
  readonly problem?: string | null | undefined;
}

/** What people know a revision by, other than its number. */
export interface RevisionVersions {
  readonly revision: number;
  /** The name of the object that stores it, or "". */
  readonly name: string;
  /** Its images, or its chart and its app, each as `NAME:VERSION`. */
  readonly versions: readonly string[];
  /** 0 if unknown. */
  readonly containers: number;
}

/** The marks come before the images, since a phone cuts the end off. */
export function revisionOption(
  { revision, runs, createdAt, isCurrent, problem }: RevisionDescription,
  now: number,
): FieldOption {
  const marks = `${isCurrent ? " (current)" : ""}${problem ? " (bad)" : ""}`;
  const age = createdAt === 0 ? "" : `${formatDurationInOneUnit(now - createdAt)} ago`;
  const detail = [age, problem].filter(Boolean).join(", ");
  return { value: String(revision), label: `${revision}${marks}: ${runs.join(", ")}`, ...(detail && { detail }) };
}
