// Plans a write and runs it on the PGlite of the process.
import assert from "node:assert/strict";
import { buildInput } from "../../../../src/commands/databases/sql/input.ts";
import { isRefusal, refuse } from "../../../../src/core/refusal.ts";
import type { WriteJob } from "../../../../src/core/sql/database-writes.ts";
import { readFacts } from "../../../../src/integrations/postgres/inspect/facts.ts";
import type { Connector, Session } from "../../../../src/integrations/postgres/port.ts";
import { runInSession } from "../../../../src/integrations/postgres/write/run.ts";
import { shop } from "../../../commands/databases/shop.ts";
import { inCatalog, session } from "../in-process.ts";
import { statements as readStatements } from "../statements/read.ts";

interface Options {
  readonly hiddenColumns?: readonly string[];
  readonly plan?: Partial<WriteJob["sql"]>;
  /** PGlite has no second connection. Without one from here, none is free. */
  readonly connect?: () => Session | undefined;
}

const busy = { ...refuse("busy", "No connection is free.", "Try again in a moment."), step: "busy" } as const;

/** `end` is `committed`, or why it was rolled back. */
export async function write(text: string, { hiddenColumns = [], plan, connect }: Options = {}) {
  const entry = { ...shop, owner: "migrator", hiddenColumns };
  const statements = await readStatements(text);
  const input = buildInput(entry, { source: { text }, maxRows: 10 }, statements);
  if (isRefusal(input)) assert.fail(input.message);
  const facts = await inCatalog(() => readFacts(session, { login: "write", text, statements }, ["public"]));

  const connector: Connector = {
    entry,
    check: async () => null,
    async withSession(_options, work) {
      const second = connect?.();
      return second === undefined ? busy : work(second);
    },
  };
  const sent: string[] = [];
  const query: Session["query"] = (one, options) => {
    sent.push(one);
    return session.query(one, options);
  };
  const reports: Parameters<NonNullable<WriteJob["onReport"]>>[0][] = [];
  const job: WriteJob = {
    requestId: "r-1",
    sql: { ...input, ...facts, owner: entry.owner, preview: {}, ...plan },
    clock: { now: () => 0 },
    signal: new AbortController().signal,
    idleLimitMs: 0,
    beforeCommit: async () => null,
    onReport: (report) => reports.push(report),
  };

  const end = await runInSession({ ...session, query }, { ...job, statements, connector });
  await session.query("ROLLBACK");
  return { end: end.kind === "rolled-back" ? end.cause : end.kind, sent, report: reports[0] };
}
