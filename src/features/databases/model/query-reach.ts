// Says what the approval of a run or schedule covers of a named query. Stored approvals hold these words.

import type { SqlInput } from "../../../core/sql/input.ts";

type Query = Pick<SqlInput, "name" | "version" | "owner" | "creator" | "asOwner"> & { readonly database: string };

export const formatQueryReach = ({ database, name, version }: Query): string =>
  `database ${database} by the query ${name} (version ${version})`;

export function listQueryReach(query: Query): readonly string[] {
  const role = query.owner ?? query.creator;
  const part = query.asOwner ? " with whole scripts" : "";
  const asRole = role === undefined ? [] : [`database ${query.database}${part} as the role ${role}`];
  return [formatQueryReach(query), ...asRole];
}
