// Reads `--version`, and says what another version of a chart means for the card and the policy.

import type { RiskFact } from "../../../core/policy/risk.ts";
import { isChartVersion } from "../../../core/ports/chart-repositories.ts";
import type { ReleaseContent, RenderedRelease } from "../../../core/ports/helm.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

/** A range would mean another version tomorrow. */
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

export function chartRisks(current: ReleaseContent, next: RenderedRelease): readonly RiskFact[] {
  if (next.version === current.version) return [];
  const [from, to] = [versionNumbers(current.version), versionNumbers(next.version)];
  const place = from.findIndex((number, index) => number !== to[index]);
  const isOlder = (to[place] ?? 0) < (from[place] ?? 0);
  // Before 1.0.0, a minor version may break anything.
  const isMajor = place === 0 || (place === 1 && from[0] === 0);
  const remark = isOlder ? ", an older version" : isMajor ? ", a new major version" : "";
  const app =
    next.appVersion === current.appVersion
      ? ""
      : ` The app goes from ${current.appVersion || "no version"} to ${next.appVersion || "no version"}.`;
  const message = `The chart goes from ${current.version} to ${next.version}${remark}.${app}`;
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
