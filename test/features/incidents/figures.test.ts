// Tests the verb `incidents`: its list, statistics and plots.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listIncidents } from "../../../src/commands/incidents/list.ts";
import type { Incident } from "../../../src/core/records/incident.ts";
import { isOngoing } from "../../../src/core/records/incident-status.ts";
import { dayMs } from "../../../src/core/time/duration.ts";
import { renderSvg } from "../../../src/integrations/pictures/svg.ts";
import { declaredAt, owner, sampleIncident } from "../../store/incident-samples.ts";
import { personNamed } from "../../support/scripted-adapter.ts";

function answer(declared: readonly Incident[], service?: string) {
  const period = { fromMs: declaredAt - 180 * dayMs, untilMs: declaredAt, now: declaredAt, zone: null };
  const facts = { declared, ongoing: declared.filter(isOngoing), period, zone: "Europe/Berlin" };
  const said = listIncidents.answer(
    facts,
    { service, since: undefined },
    { person: personNamed("ana"), requestedAt: declaredAt, channelId: "C" },
  );
  assert.ok("parts" in said);
  return { ...said, rows: said.parts.flatMap((part) => (part.kind === "table" ? part.rows : [])) };
}

function took(minutes: number, from: string, name = "checkout"): Incident {
  const at = Date.parse(from);
  const service = { cluster: "production", namespace: "shop", name };
  return sampleIncident(`inc-${minutes}`, {
    service,
    declaredAt: at,
    acknowledgedAt: at + minutes * 6_000,
    endedAt: at + minutes * 60_000,
  });
}

const open = { state: "open", endedAt: null } as const;
const usual = [
  sampleIncident("inc-1", open),
  took(10, "2026-11-30T23:30Z"),
  took(30, "2026-12-05"),
  took(200, "2026-12-06"),
  took(20, "2026-10-05", "search"),
  took(60, "2026-10-06", "search"),
];

test("the figures are medians by service and by the zone's month, and a month without any is a gap", () => {
  const { summary, rows, attachments } = answer(usual);
  assert.equal(summary, "1 open incident");
  assert.deepEqual(rows, [
    ["2027-01 shop/checkout (1)", "–", "–"],
    ["2026-12 shop/checkout (3)", "3m", "30m"],
    ["2026-10 shop/search (2)", "4m", "40m"],
  ]);
  const picture = attachments[1]?.picture;
  assert.ok(picture);
  assert.deepEqual(
    picture.series.map(({ points }) => points.map(([, value]) => value)),
    [
      [40, null, null, null],
      [null, null, 30, null],
    ],
  );
  assert.match(renderSvg(picture), /Oct 2026.*Nov 2026.*Dec 2026.*Jan 2027/s);
  for (const typed of ["Search", "shop/search", "production:shop/search"])
    assert.deepEqual(answer(usual, typed).rows, rows.slice(2));
});

test("Guarantee (incidents): Drills, merged incidents and private incidents affect no incident statistic or plot", () => {
  for (const over of [{ isDrill: true }, { state: "merged" }, { isPrivate: true }] as const) {
    const { rows, attachments } = answer([...usual, sampleIncident("inc-9", over)]);
    assert.deepEqual([rows, attachments], [answer(usual).rows, answer(usual).attachments]);
  }
});

test("Guarantee (incidents): The incident list reveals nothing about a private incident's subject", () => {
  const one = sampleIncident("inc-9", { ...open, isPrivate: true });
  const other: Incident = {
    ...one,
    title: "a leak",
    service: null,
    severity: "P0",
    roles: { lead: owner },
    openedAt: 0,
  };
  for (const service of [undefined, "checkout"])
    assert.deepEqual(answer([...usual, one], service), answer([...usual, other], service));
  assert.match(JSON.stringify(answer([one])), /inc-9 is private/);
});
