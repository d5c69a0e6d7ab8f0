// Asks a database what one login may do there.

import type { LoginKind } from "../../../core/config/databases.ts";
import type { ConnectFailure } from "../../../core/ports/databases.ts";
import type { Connector } from "../port.ts";
import { type LoginGrants, readGrants } from "./grants.ts";
import { rightsQuery } from "./query.ts";

/** The kinds of `rightsQuery`. */
export type RightKind =
  | "superuser"
  | "admin"
  | "writes"
  | "sequences"
  | "owns"
  | "creates"
  | "controls"
  | "definers"
  | "dblink"
  | "reads"
  | "reads-passwords"
  | "monitors";

export interface LoginRights {
  readonly version: number;
  readonly isStandby: boolean;
  readonly grants: LoginGrants;
  /** `names` are the first of `count`. */
  list(kind: RightKind): { readonly count: number; readonly names: readonly string[] };
}

const withinMs = 30_000;

/** Throws `QueryError`. */
export function readRights(connector: Connector, login: LoginKind): Promise<LoginRights | ConnectFailure> {
  return connector.withSession({ login, withinMs }, async (session): Promise<LoginRights> => {
    const { query, version, isStandby } = session;
    await query("BEGIN READ ONLY");
    await query("SET LOCAL search_path = pg_catalog");
    // Compiling this statement would take longer than running it.
    await query("SET LOCAL jit = off");
    const { rows } = await query(rightsQuery(version));
    const grants = await readGrants(session, connector.entry);
    await query("ROLLBACK");
    const byKind = Map.groupBy(rows, ([kind]) => kind);
    return {
      version,
      isStandby,
      grants,
      list(kind) {
        const found = byKind.get(kind) ?? [];
        return { count: Number(found[0]?.[1] ?? 0), names: found.map(([, , name]) => name ?? "") };
      },
    };
  });
}
