// Lists the verbs that show and change the size of Trino and Presto clusters.
import { queryClusters } from "./query-clusters.ts";
import { resize } from "./resize.ts";

export const queryClusterVerbs = { title: "Query clusters", verbs: [queryClusters, resize] } as const;
