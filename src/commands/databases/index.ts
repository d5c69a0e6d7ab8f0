// Lists the verbs for databases.
import { sql } from "./sql/sql.ts";

export const databaseVerbs = { title: "Databases", verbs: [sql] } as const;
