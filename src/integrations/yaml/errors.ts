// The error for an unreadable manifest, with the line and path of the problem.

import { pathText } from "../../core/json/path-text.ts";
import { type Refusal, refuse, withDetail } from "../../core/refusal.ts";

export type Path = readonly (string | number)[];

export interface SourceLocation {
  readonly line: number;
  readonly path: Path;
  /** The mistake is in the key at this path, and not in its value. */
  readonly isKey?: true;
}

/** Thrown to stop parsing from any depth. It is not returned, because a manifest may itself have `kind: refusal`. */
export class UnreadableManifest extends Error {
  readonly refusal: Refusal;
  /** The line where parsing failed for an unknown reason; null if the refusal gives the reason. */
  readonly lostAt: number | null;
  constructor(refusal: Refusal, lostAt: number | null = null) {
    super(refusal.message);
    this.refusal = refusal;
    this.lostAt = lostAt;
  }
}

export function formatLocation({ line, path }: SourceLocation): string {
  return path.length === 0 ? `Line ${line}` : `Line ${line}, ${pathText(path)},`;
}

function withLocation(refusal: Refusal, { line, path, isKey }: SourceLocation): Refusal {
  return withDetail(isKey ? { kind: "position", line } : { kind: "position", line, valuePath: path }, refusal);
}

export function unreadable(location: SourceLocation, message: string, hint: string): UnreadableManifest {
  const refusal = refuse("bad-yaml", `${formatLocation(location)} cannot be read: ${message}.`, hint);
  return new UnreadableManifest(withLocation(refusal, location));
}

/** An error of which only the location is known. The lines around it may show the cause. */
export function unexplainedError(
  location: SourceLocation,
  message: string,
  hint = "Correct that line and send it again.",
): UnreadableManifest {
  return new UnreadableManifest(unreadable(location, message, hint).refusal, location.line);
}

export function overLimit(location: SourceLocation, text: string): UnreadableManifest {
  const message = `${formatLocation(location)} is over the limit: ${text}.`;
  const refusal = refuse("manifest-too-large", message, "Send less in one request.");
  return new UnreadableManifest(withLocation(refusal, location));
}
