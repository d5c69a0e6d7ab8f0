// `db`, `db slow`, `db cancel` and `db kill`: why a database fails or is slow, and how to stop the session that causes it.
// Their code is loaded at the first use, so `observe` returns the finished answer or draft.

import { databaseSystem } from "../../core/config/databases.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { maxStoppedSessions, type StopEffect } from "../../core/sql/database-state.ts";
import { defineChange, defineRead } from "../../core/verbs/action.ts";
import type { TypedArgs } from "../../core/verbs/context.ts";
import { optionalWord, parsedFlag, parsedWord, wholeNumber, word } from "../../core/verbs/params.ts";

const readTraits = { usableBy: ["agents", "runbooks", "schedules"], shows: [] } as const;
const anyDatabase = {
  database: optionalWord({ usage: "DATABASE", summary: "a database, or a workload that uses it" }),
};

/** Rules about the argument must hold in any letter case. */
const settle = (typed: TypedArgs): TypedArgs =>
  typed.database === undefined ? typed : { ...typed, database: typed.database.toLowerCase() };

const db = defineRead({
  ...readTraits,
  name: "db",
  summary: "Show whether a database answers, and what blocks or endangers it",
  examples: ["db", "db orders", "db checkout"],
  params: anyDatabase,
  needs: ["systems", "checks", "clusters", "clock"],
  settle,
  looksAt: async (ports, { database }) => (await import("./db/choose.ts")).listPlaces(ports, "db", database),
  observe: async (ports, { database }) => (await import("./db/state.ts")).answerState(ports, database),
  answer: (message) => message,
});

const dbSlow = defineRead({
  ...readTraits,
  name: "db slow",
  summary: "List a database's long queries, and those that cost the most time",
  examples: ["db slow orders"],
  params: anyDatabase,
  needs: ["systems", "checks", "clusters", "clock"],
  settle,
  looksAt: async (ports, { database }) => (await import("./db/choose.ts")).listPlaces(ports, "db slow", database),
  observe: async (ports, { database }) => (await import("./db/slow.ts")).answerSlow(ports, database),
  answer: (message) => message,
});

function readStartTime(text: string): string | Refusal {
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/.test(text)) return text;
  return refuse("bad-argument", `“${text}” is not a start time of a session.`, "Use a button of `/ops db`");
}

const pid = { usage: "PID", summary: "the session's process id" };

function defineStop(effect: StopEffect, words: { name: string; summary: string; work: string; reason: string }) {
  return defineChange({
    name: words.name,
    intent: "other",
    // A runbook or a schedule is approved before the session exists.
    usableBy: ["agents"],
    stops: true,
    schema: 1,
    summary: words.summary,
    examples: [`${words.name} orders 4711 because ${words.reason}`],
    params: {
      database: word({ usage: "DATABASE", summary: "the database" }),
      pid: parsedWord(pid, wholeNumber({ ...pid, min: 1, max: 999_999_999 })),
      maxSessions: parsedFlag(
        { usage: "N", summary: "also its user's other sessions that run the same query, up to N in all" },
        wholeNumber({ usage: "N", summary: "", min: 1, max: maxStoppedSessions }),
      ),
      connected: parsedFlag({ usage: "START", summary: "when the session began; a button gives it" }, readStartTime),
      started: parsedFlag(
        { usage: "START", summary: `when its ${words.work} began; a button gives it` },
        readStartTime,
      ),
    },
    needs: ["systems"],
    settle,
    observe: async ({ systems }, args, { approved }) =>
      (await import("./db/stop.ts")).planStop(systems, { ...args, effect, approved }),
    decide: (draft) => draft,
  });
}

export const dbVerbs = [
  db,
  dbSlow,
  defineStop("cancel-query", {
    name: "db cancel",
    summary: "Cancel the running query of a database's session",
    work: "query",
    reason: "it blocks checkout",
  }),
  defineStop("kill-session", {
    name: "db kill",
    summary: "End a database's session, and roll back its transaction",
    work: "transaction",
    reason: "its transaction was left open",
  }),
].map((verb) => ({ ...verb, system: databaseSystem }));
