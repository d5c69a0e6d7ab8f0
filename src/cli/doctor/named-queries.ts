// Reads the SQL of each named query, so that a mistake is found before somebody needs the query.

import { findBrokenQueries } from "../../commands/databases/sql/named-check.ts";
import { counted } from "../../core/text/plural.ts";
import { sqlParser } from "../../integrations/postgres/statements/index.ts";
import { type CheckContext, type Finding, fail, ok } from "./finding.ts";

export async function checkNamedQueries({ config }: Pick<CheckContext, "config">): Promise<readonly Finding[]> {
  const { length } = config.namedQueries;
  const broken = await findBrokenQueries(config, sqlParser);
  if (length > 0 && broken.length === 0)
    return [ok("named queries", `The parser accepts the SQL of ${counted(length, "name")}.`)];
  return broken.map(({ name, why }) => fail(`named query ${name}`, why, "Correct its entry in namedQueries."));
}
