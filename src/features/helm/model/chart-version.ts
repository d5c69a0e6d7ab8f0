// Reads `--version`, and says what another version of a chart means for the card and the policy.

import type { RiskFact } from "../../../core/policy/risk.ts";
import { isChartVersion } from "../../../core/ports/chart-repositories.ts";
import type { ReleaseContent, RenderedRelease } from "../../../core/ports/helm.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

/** A range is refused, because it could resolve to another version later. */
export const readVersion = (text: string): string | Refusal =>
  isChartVersion(text) && !/\.x(?:\.|$)/i.test(text)
    ? text
    : refuse(
        "bad-argument",
        "--version takes one exact version of the chart, and no range.",
        "Write it like this: `/ops helm upgrade RELEASE --version 2.1.0 -n NAMESPACE`",
      );

const versionNumbers = (version: string): readonly number[] =>
  (/^v?(\d+)(?:\.(\d+))?(?:\.(\d+))?/.exec(version) ?? []).slice(1).map((part) => Number(part ?? 0));

/** As in Helm, a pre-release counts only if it is named. */
export function newestVersion(versions: readonly string[]): string | undefined {
  const stable = versions.filter((version) => /^v?\d+\.\d+\.\d+(?:\+[\w.-]+)?$/.test(version));
  return stable.toSorted(newestFirst)[0];
}

function newestFirst(one: string, other: string): number {
  const [first, second] = [versionNumbers(one), versionNumbers(other)];
  return first.map((number, index) => (second[index] ?? 0) - number).find((difference) => difference !== 0) ?? 0;
}

export function chartRisks(current: ReleaseContent, next: RenderedRelease): readonly RiskFact[] {
  if (next.version === current.version) return [];
  const [from, to] = [versionNumbers(current.version), versionNumbers(next.version)];
  const firstDifference = from.findIndex((number, index) => number !== to[index]);
  const isOlder = (to[firstDifference] ?? 0) < (from[firstDifference] ?? 0);
  // Before 1.0.0, a minor version may break anything.
  const isMajor = firstDifference === 0 || (firstDifference === 1 && from[0] === 0);
  const remark = isOlder ? ", an older version" : isMajor ? ", a new major version" : "";
  const appNote =
    next.appVersion === current.appVersion
      ? ""
      : ` The app goes from ${current.appVersion || "no version"} to ${next.appVersion || "no version"}.`;
  const message = `The chart goes from ${current.version} to ${next.version}${remark}.${appNote}`;
  return [{ kind: "chart-change", level: remark === "" ? "medium" : "high", says: message, object: "" }];
}

export function chartHighlights({ hasOtherCrds, renewsChecksums }: RenderedRelease): readonly string[] {
  return [
    ...(hasOtherCrds ? ["This version has other files in crds/. Helm does not install them in an upgrade."] : []),
    ...(renewsChecksums
      ? ["A checksum annotation changes with any upgrade of this release, whatever the values."]
      : []),
  ];
}
