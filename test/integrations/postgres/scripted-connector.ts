// A connector whose session answers each statement from a script, and notes what was sent.
import type { Connector, QueryResult, Session } from "../../../src/integrations/postgres/port.ts";

type Script = readonly (readonly [statement: RegExp, answer: Partial<QueryResult> | Error])[];

/** The first entry that matches gives the answer. Any other statement returns no rows. */
export function scriptedConnector(script: Script) {
  const sent: string[] = [];
  const session: Session = {
    version: 150_004,
    isStandby: false,
    async query(text) {
      sent.push(text);
      const answer = script.find(([statement]) => statement.test(text))?.[1];
      if (answer instanceof Error) throw answer;
      return { columns: [], rows: [], tag: "", cutBy: null, ...answer };
    },
  };
  const connector: Connector = {
    entry: { name: "shop" } as Connector["entry"],
    withSession: (_options, work) => work(session),
    check: async () => null,
  };
  return { connector, session, wasSent: (statement: RegExp) => sent.some((text) => statement.test(text)) };
}
