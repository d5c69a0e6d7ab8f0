// Parses Prometheus's scrape targets and rules from its API.
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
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
  return listAt(data, "activeTargets").map((one) => {
    const health = textAt(one, "health");
    const scraped = Date.parse(textAt(one, "lastScrape"));
    return {
      job: textAt(one, "labels", "job") || textAt(one, "scrapePool"),
      instance: textAt(one, "labels", "instance") || textAt(one, "scrapeUrl"),
      labels: parseLabels(one, "labels"),
      health: health === "up" || health === "down" ? health : "unknown",
      error: textAt(one, "lastError"),
      // The year 1: not scraped yet.
      scrapedMs: scraped > 0 ? scraped : null,
    };
  });
}

export function parseRules(data: Json): readonly Rule[] | null {
  if (!Array.isArray(at(data, "groups"))) return null;
  return listAt(data, "groups").flatMap((group) =>
    listAt(group, "rules").map((one) => ({
      name: textAt(one, "name"),
      group: textAt(group, "name"),
      query: textAt(one, "query"),
      labels: parseLabels(one, "labels"),
      state: ruleState(one),
      error: textAt(one, "lastError"),
    })),
  );
}

function ruleState(value: Json): Rule["state"] {
  const state = textAt(value, "state");
  if (textAt(value, "type") === "recording") return "recording";
  return state === "firing" || state === "pending" ? state : "inactive";
}
