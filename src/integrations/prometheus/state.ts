// Parses Prometheus's scrape targets and rules from its API.

import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import { parseLabels } from "./series.ts";

export interface ScrapeTarget {
  readonly job: string;
  readonly instance: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly health: "up" | "down" | "unknown";
  /** "" where the last scrape went well. */
  readonly error: string;
  readonly scrapedMs: number | null;
}

export interface Rule {
  readonly name: string;
  readonly group: string;
  readonly query: string;
  readonly labels: Readonly<Record<string, string>>;
  /** `recording`, or the state of an alerting rule's alerts. */
  readonly state: "firing" | "pending" | "inactive" | "recording";
  /** "" if the last evaluation succeeded. */
  readonly error: string;
}

export function parseTargets(data: Json): readonly ScrapeTarget[] | null {
  if (!Array.isArray(at(data, "activeTargets"))) return null;
  return listAt(data, "activeTargets").map((target) => {
    const health = textAt(target, "health");
    const scraped = Date.parse(textAt(target, "lastScrape"));
    return {
      job: textAt(target, "labels", "job") || textAt(target, "scrapePool"),
      instance: redactLog(textAt(target, "labels", "instance") || textAt(target, "scrapeUrl")),
      labels: parseLabels(target, "labels"),
      health: health === "up" || health === "down" ? health : "unknown",
      error: redactLog(textAt(target, "lastError")),
      // A target that was not scraped yet reports the year 1.
      scrapedMs: scraped > 0 ? scraped : null,
    };
  });
}

export function parseRules(data: Json): readonly Rule[] | null {
  if (!Array.isArray(at(data, "groups"))) return null;
  return listAt(data, "groups").flatMap((group) =>
    listAt(group, "rules").map((rule) => ({
      name: textAt(rule, "name"),
      group: textAt(group, "name"),
      query: textAt(rule, "query"),
      labels: parseLabels(rule, "labels"),
      state: ruleState(rule),
      error: redactLog(textAt(rule, "lastError")),
    })),
  );
}

function ruleState(value: Json): Rule["state"] {
  const state = textAt(value, "state");
  if (textAt(value, "type") === "recording") return "recording";
  return state === "firing" || state === "pending" ? state : "inactive";
}
