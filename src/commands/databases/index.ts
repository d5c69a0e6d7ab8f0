// Lists the verbs for databases.
import { dbVerbs } from "./db.ts";
import { sql } from "./sql/sql.ts";

export const databaseVerbs = { title: "Databases", verbs: [...dbVerbs, sql] } as const;
