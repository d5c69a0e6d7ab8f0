// Tries whether the writing login gets two transactions at once. A pooler or a connection limit may give it only one.

import { beginReadOnly } from "../inspect/explain.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";

/** A pooler does not refuse the second one, but lets it wait. */
const waitMs = 5_000;

/** Plans share a running try. Otherwise each could hold one of the login's few connections, and wait for another. */
const running = new WeakMap<Connector, Promise<boolean>>();

export function hasSecondSession(connector: Connector): Promise<boolean> {
  const answer = running.get(connector) ?? tryTwo(connector).finally(() => running.delete(connector));
  running.set(connector, answer);
  return answer;
}

function tryTwo(connector: Connector): Promise<boolean> {
  return inTransaction(connector, undefined, () =>
    inTransaction(connector, AbortSignal.timeout(waitMs), async () => true),
  );
}

async function inTransaction(
  connector: Connector,
  signal: AbortSignal | undefined,
  work: () => Promise<boolean>,
): Promise<boolean> {
  const withinMs = 3 * waitMs;
  const hold = async (session: Session): Promise<boolean> => {
    await beginReadOnly(session, withinMs);
    const answer = !session.isStandby && (await work());
    await session.query("ROLLBACK");
    return answer;
  };

  try {
    return (await connector.withSession({ login: "write", withinMs, ...(signal && { signal }) }, hold)) === true;
  } catch (error) {
    if (error instanceof QueryError) return false;
    throw error;
  }
}
